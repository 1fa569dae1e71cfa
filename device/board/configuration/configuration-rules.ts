/** Rules between the fields of a board's configuration. */

import { isLoopback } from "../../broker/loopback.ts";
import type { BoardAddress } from "../../gateway/gateway.ts";
import type { BoardConfiguration } from "./configuration.ts";
import { enabledPorts } from "./enabled-ports.ts";

/** A violated rule: the field that violates it, and an error message. */
export type BrokenRule = { readonly path: readonly (string | number)[]; readonly message: string };

/** Returns all rules that a configuration violates. */
export function brokenRules(configuration: BoardConfiguration): readonly BrokenRule[] {
  return [
    ...duplicateNames(configuration),
    ...unknownNames(configuration),
    ...inconsistentTiming(configuration),
    ...insecureBrokers(configuration),
    ...insecureGateways(configuration),
    ...gatewaysBeyondQuota(configuration),
  ];
}

function duplicateNames({ boards, brokers, founders }: BoardConfiguration): readonly BrokenRule[] {
  return [
    ...repeated(boards.map(({ name }) => name)).map((at) => duplicate(["boards", at, "name"], boards[at]?.name)),
    ...repeated(brokers.map(({ name }) => name)).map((at) => duplicate(["brokers", at, "name"], brokers[at]?.name)),
    ...repeated(founders).map((at) => duplicate(["founders", at], founders[at])),
  ];
}

function unknownNames(configuration: BoardConfiguration): readonly BrokenRule[] {
  const { board, boards, brokers, serves } = configuration;
  const boardNames = boards.map(({ name }) => name);
  const brokerNames = brokers.map(({ name }) => name);
  const unknownBoards = (path: BrokenRule["path"], addresses: readonly BoardAddress[]) =>
    addresses.flatMap((each, at) => unknown([...path, "addresses", at, "board"], "board", each.board, boardNames));
  return [
    ...unknown(["board"], "board", board, boardNames),
    ...boards.flatMap(({ inbox }, at) => unknown(["boards", at, "inbox"], "broker", inbox, brokerNames)),
    ...(serves === null ? [] : unknown(["serves", "broker"], "broker", serves.broker, brokerNames)),
    ...enabledPorts(configuration).flatMap(({ protocol, settings: { addresses = [], listeners = [] } }) => [
      ...unknownBoards([protocol.name], addresses),
      ...listeners.flatMap((each, at) => unknownBoards([protocol.name, "listeners", at], each.addresses)),
    ]),
  ];
}

function inconsistentTiming({ timing }: BoardConfiguration): readonly BrokenRule[] {
  const { heartbeatMs, electionMinMs, electionMaxMs } = timing;
  const broken: BrokenRule[] = [];
  if (electionMinMs <= 2 * heartbeatMs) {
    const message = `The shortest election timeout is ${electionMinMs} ms, but must be more than two heartbeats of ${heartbeatMs} ms. Otherwise one lost heartbeat causes an election.`;
    broken.push({ path: ["timing", "electionMinMs"], message });
  }
  if (electionMaxMs <= electionMinMs) {
    const message = `The longest election timeout is ${electionMaxMs} ms, but must be more than the shortest, ${electionMinMs} ms. Otherwise boards start elections at the same time and split the votes.`;
    broken.push({ path: ["timing", "electionMaxMs"], message });
  }
  return broken;
}

/** Connections to other machines require TLS with certificates on both sides. */
function insecureBrokers({ brokers, serves, keys }: BoardConfiguration): readonly BrokenRule[] {
  const broken = brokers.flatMap(({ name, url }, at): readonly BrokenRule[] => {
    const { protocol, hostname } = new URL(url);
    const path = ["brokers", at, "url"];
    if (protocol === "mqtts:") {
      if (keys !== null) return [];
      return [{ path, message: `Broker ${name} requires TLS (${url}), so this board needs keys: set \`keys\`.` }];
    }
    if (keys !== null) {
      const message = `The URL of broker ${name} is without TLS (${url}), but this board has keys: write mqtts://.`;
      return [{ path, message }];
    }
    if (isLoopback(hostname)) return [];
    const message = `Broker ${name} is on another machine (${url}): without keys, brokers must be on this machine (127.0.0.1, [::1] or localhost). Create keys with \`adrift init\`, set \`keys\`, and write mqtts://.`;
    return [{ path, message }];
  });
  if (serves !== null && keys === null && !isLoopback(serves.host)) {
    const message = `Without keys, the broker on this board may listen on loopback only (127.0.0.1), not on ${serves.host}. Create keys with \`adrift init\` and set \`keys\`.`;
    return [...broken, { path: ["serves", "host"], message }];
  }
  return broken;
}

/** The protocols of other systems know neither users nor encryption of their own. */
function insecureGateways(configuration: BoardConfiguration): readonly BrokenRule[] {
  if (configuration.keys !== null) return [];
  return enabledPorts(configuration).flatMap(({ protocol, settings: { host } }) => {
    if (isLoopback(host)) return [];
    const message = `Without keys, ${protocol.title} may connect on loopback only (127.0.0.1), not on ${host}. Create keys with \`adrift init\` and set \`keys\`.`;
    return [{ path: [protocol.name, "host"], message }];
  });
}

function gatewaysBeyondQuota(configuration: BoardConfiguration): readonly BrokenRule[] {
  const { quotaMegabytes = Number.POSITIVE_INFINITY } = configuration;
  return enabledPorts(configuration).flatMap(({ protocol, settings }) => {
    const problem = protocol.checkQuota?.(settings, quotaMegabytes) ?? null;
    return problem === null ? [] : [{ path: [protocol.name, problem.key], message: problem.message }];
  });
}

/** The positions of names that also occur earlier. */
function repeated(names: readonly string[]): readonly number[] {
  return names.flatMap((name, at) => (names.indexOf(name) < at ? [at] : []));
}

function duplicate(path: BrokenRule["path"], name: string | undefined): BrokenRule {
  return { path, message: `The name ${name} is used twice, but names must be unique.` };
}

function unknown(
  path: BrokenRule["path"],
  what: string,
  name: string,
  known: readonly string[],
): readonly BrokenRule[] {
  return known.includes(name)
    ? []
    : [{ path, message: `There is no ${what} ${name}; there are ${[...new Set(known)].join(", ")}.` }];
}
