/** Rebuilds a lost `bench.yaml` from what the boards have on their disks. */

import { isDeepStrictEqual } from "node:util";
import { stringify } from "yaml";
import type { BoardConfiguration } from "../../../../../device/board/configuration/configuration.ts";
import { enabledPorts } from "../../../../../device/board/configuration/enabled-ports.ts";
import { defaultSecurePort, splitAddress } from "../../../cluster/access.ts";
import type { Machine } from "../machines/machine.ts";
import { benchText, partsWithOwnBrokers, withPort } from "./new-bench.ts";

/** The bench of the machines that have run a board; `null` if none has. Boards store no cables, switches or cutters. */
export function recoveredBenchText(machines: readonly Machine[]): string | null {
  const used = machines.filter(({ data }) => data === "used");
  const configurations = used.flatMap(({ settings }) => settings?.configuration ?? []);
  // After an interrupted change, only some boards list all members.
  const [fullest] = configurations.toSorted((one, other) => other.boards.length - one.boards.length);
  if (fullest !== undefined) return textFrom(fullest, configurations);

  // "adopt --remove" leaves only the data.
  const byBoard = new Map(used.flatMap((machine) => (machine.owner === null ? [] : [[machine.owner.board, machine]])));
  const [cluster] = used.flatMap(({ owner }) => owner?.cluster ?? []);
  if (cluster === undefined) return null;
  return benchText(partsWithOwnBrokers(cluster, [...byBoard.values()], [...byBoard.keys()]));
}

function textFrom(configuration: BoardConfiguration, all: readonly BoardConfiguration[]): string {
  const brokers = brokersIn(configuration, all);
  return benchText({
    settings: stringify(settingsIn(configuration)),
    boards: configuration.boards.map(({ name, inbox }) => ({
      name,
      address: addressIn(configuration, name, brokers) ?? `${name}.local`,
      inbox: brokers.find(({ board }) => board === name)?.name === inbox ? undefined : inbox,
    })),
    brokers: brokers.map(({ name, board, address }) => ({ name, board, address })),
  });
}

/** A broker in a board's settings. `address` is for the bench's file, unless that of its `board` implies it. */
export type ListedBroker = {
  readonly name: string;
  readonly board: string | undefined;
  readonly host: string;
  readonly address: string | undefined;
};

/** The brokers that a board lists. @param all the settings of all known boards, which show who runs them */
export function brokersIn(
  configuration: BoardConfiguration,
  all: readonly BoardConfiguration[],
): readonly ListedBroker[] {
  return configuration.brokers.map(({ name, url }) => {
    const board = boardThatRuns(name, configuration, all);
    const { host, port } = splitAddress(new URL(url).host);
    const isImplied = board !== undefined && port === defaultSecurePort;
    return { name, board, host, address: isImplied ? undefined : withPort(host, port) };
  });
}

/** The address at which a board lists another one; `null` if that has neither a broker nor a port for clients. */
export function addressIn(
  configuration: BoardConfiguration,
  name: string,
  brokers: readonly ListedBroker[],
): string | null {
  const advertised = enabledPorts(configuration).flatMap(({ settings }) => settings.addresses ?? []);
  return [...brokers, ...advertised].find(({ board }) => board === name)?.host ?? null;
}

/** A board's open ports, as the entries of `protocols` in the bench's file. */
export function protocolsIn(configuration: BoardConfiguration): readonly (readonly [name: string, choice: unknown])[] {
  return enabledPorts(configuration).map(({ protocol, settings }) => {
    const defaults = new Map(Object.entries({ port: protocol.port, ...protocol.defaults }));
    const chosen = Object.entries(settings).filter(
      ([key, value]) => defaults.has(key) && !isDeepStrictEqual(value, defaults.get(key)),
    );
    return [protocol.name, chosen.length === 0 ? true : Object.fromEntries(chosen)];
  });
}

/** A board that was not named is taken to run the broker that only it uses. */
function boardThatRuns(
  broker: string,
  { boards }: BoardConfiguration,
  known: readonly BoardConfiguration[],
): string | undefined {
  const server = known.find(({ serves }) => serves?.broker === broker);
  const [user, ...others] = boards.filter(({ inbox }) => inbox === broker);
  const isGuessed = others.length === 0 && known.every(({ board }) => board !== user?.name);
  return server?.board ?? (isGuessed ? user?.name : undefined);
}

/** The inverse of `settingsOf`, without defaults. */
function settingsIn(configuration: BoardConfiguration): object {
  const { cluster, timing, raft, quotaMegabytes } = configuration;
  const protocols = protocolsIn(configuration);
  return {
    name: cluster,
    timing,
    raft: raft.replication === "pull" ? { replication: "pull" } : undefined,
    quotaMegabytes,
    protocols: protocols.length === 0 ? undefined : Object.fromEntries(protocols),
  };
}
