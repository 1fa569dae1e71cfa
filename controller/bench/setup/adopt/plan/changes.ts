/** Compares each board's present settings and version with those that a plan gives it. */

import { isDeepStrictEqual } from "node:util";
import type { BoardConfiguration } from "../../../../../device/board/configuration/configuration.ts";
import { enabledPorts } from "../../../../../device/board/configuration/enabled-ports.ts";
import type { Bench } from "../../../../../hardware/bench.ts";
import { listed } from "../../../../base/words.ts";
import { rackBrokers } from "../../../cluster/access.ts";
import { configurationOf } from "../../cards/board-card.ts";
import { configurationIn } from "../../deploy/address-book.ts";
import type { Draft } from "./draft.ts";
import type { Observed } from "./observed.ts";
import { quotaText } from "./quota.ts";
import { protocolsIn } from "./recovered-bench.ts";
import { type Adoption, type Plan, type Restart, withRoster } from "./steps.ts";

/** The settings that have no line of their own, and that an installation may reset. */
const otherKeys = ["timing", "rejoinAfterDamage", "logLevel", "trustsClock", "leds", "interfaces", "console"] as const;

/** The lines for each board that restarts. `bench` is the one afterwards. */
export function listChanges(restarts: readonly Restart[], observed: Observed, bench: Bench): Plan["changes"] {
  return new Map(
    restarts.map((restart) => {
      if (restart.kind === "install") return [restart.board, installationLines(restart, observed, bench)];
      const { text = "", configuration = null } = observed.cluster.residents.get(restart.board)?.settings ?? {};
      return [restart.board, [membersLine(configuration, configurationIn(withRoster(bench, restart.roster, text)))]];
    }),
  );
}

/** A sentence for each port that closes. */
export function closedPorts({ bench, adoptions }: Draft): readonly string[] {
  const boardsByPort = new Map<string, readonly string[]>();
  for (const adoption of adoptions) {
    const after = portsOf(nextConfiguration(adoption, bench));
    const closed = portsOf(presentConfiguration(adoption)).filter((port) => !after.includes(port));
    for (const port of closed) boardsByPort.set(port, [...(boardsByPort.get(port) ?? []), adoption.board]);
  }
  return [...boardsByPort].map(([port, boards]) => `Port ${port} closes on ${listed(boards)}.`);
}

/** A sentence for each board that has a later version than it gets. */
export function downgrades({ observed, adoptions }: Draft): readonly string[] {
  return adoptions.flatMap(({ machine: { version }, board }) =>
    version !== null && version.localeCompare(observed.version, "en", { numeric: true }) > 0
      ? [`${board} goes back from version ${version} to ${observed.version}. To avoid that, update Adrift here first.`]
      : [],
  );
}

function installationLines(adoption: Adoption, { version }: Observed, bench: Bench): readonly string[] {
  const { machine } = adoption;
  const before = presentConfiguration(adoption);
  const after = nextConfiguration(adoption, bench);
  const others = before === null ? [] : otherChanges(before, after);
  return [
    `Version: ${changeText(machine.version, version)}`,
    membersLine(before, after),
    `Ports: ${listText(before && portsOf(before), portsOf(after), ["opens", "closes"])}`,
    `Quota: ${changeText(before && quotaText(before, machine), quotaText(after, machine))}`,
    ...(others.length === 0 ? [] : [`Other settings that change: ${others.join(", ")}`]),
  ];
}

/** A machine that becomes another board starts afresh. */
function presentConfiguration({ machine: { settings }, board }: Adoption): BoardConfiguration | null {
  return settings?.configuration.board === board ? settings.configuration : null;
}

function nextConfiguration({ board: name, founders }: Adoption, bench: Bench): BoardConfiguration {
  const board = bench.boards.find((each) => each.name === name);
  if (board === undefined) throw new RangeError(`The planned bench lacks the board ${name}.`);
  return configurationOf(bench, board, rackBrokers(bench, true), founders);
}

function membersLine(before: BoardConfiguration | null, after: BoardConfiguration): string {
  const namesIn = ({ boards }: BoardConfiguration): readonly string[] => boards.map(({ name }) => name);
  const urlOf = (configuration: BoardConfiguration | null, board: string): string | undefined => {
    const inbox = configuration?.boards.find(({ name }) => name === board)?.inbox;
    return configuration?.brokers.find(({ name }) => name === inbox)?.url;
  };
  const moved = namesIn(after).flatMap((board) => {
    const [from, to = ""] = [urlOf(before, board), urlOf(after, board)];
    return from === undefined || from === to ? [] : [`; finds ${board} at ${new URL(to).host}`];
  });
  return `Members: ${listText(before && namesIn(before), namesIn(after), ["adds", "drops"])}${moved.join("")}`;
}

/** `8883 (broker)`, `6379 (Redis clients)` */
function portsOf(configuration: BoardConfiguration | null): readonly string[] {
  if (configuration === null) return [];
  const { serves, metricsPort } = configuration;
  const ports = [
    { port: serves?.port, title: "broker" },
    { port: serves?.webSocketPort, title: "broker over WebSocket" },
    ...enabledPorts(configuration).flatMap(({ protocol: { title }, settings }) =>
      [settings, ...(settings.listeners ?? [])].map(({ port }) => ({ port, title })),
    ),
    { port: metricsPort, title: "metrics" },
  ];
  return ports.flatMap(({ port = null, title }) => (port === null ? [] : [`${port} (${title})`]));
}

function otherChanges(before: BoardConfiguration, after: BoardConfiguration): readonly string[] {
  const raftOf = ({ raft }: BoardConfiguration): object => ({ ...raft, replication: raft.replication ?? "push" });
  const present = new Map(protocolsIn(before));
  return [
    ...otherKeys.filter((key) => !isDeepStrictEqual(before[key], after[key])),
    ...(isDeepStrictEqual(raftOf(before), raftOf(after)) ? [] : ["raft"]),
    ...protocolsIn(after).flatMap(([name, choice]) =>
      isDeepStrictEqual(present.get(name) ?? choice, choice) ? [] : [name],
    ),
  ];
}

function changeText(before: string | null, after: string): string {
  return before === null || before === after ? after : `${before} → ${after}`;
}

/** `one, two; adds three; drops four` */
function listText(
  before: readonly string[] | null,
  after: readonly string[],
  [adds, drops]: readonly [string, string],
): string {
  if (before === null) return after.join(", ") || "none";
  const part = (verb: string, items: readonly string[]): string =>
    items.length === 0 ? "" : `; ${verb} ${listed(items)}`;
  const kept = after.filter((item) => before.includes(item));
  const added = after.filter((item) => !before.includes(item));
  const dropped = before.filter((item) => !after.includes(item));
  return `${kept.join(", ") || "none"}${part(adds, added)}${part(drops, dropped)}`;
}
