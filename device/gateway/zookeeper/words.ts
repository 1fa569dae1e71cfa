/** The four-letter commands that people, scripts and monitoring tools send instead of a frame. */

import { childOf, isPermitted, permission, type Tree } from "../../machine/tree/index.ts";
import type { BoardFigures, Standing } from "../gateway.ts";
import type { Connection } from "./connection.ts";
import type { Statistics } from "./statistics.ts";
import type { Watches } from "./watches.ts";

/** The version that clients see. Some of them select features by it. */
const version = "3.8.0-adrift";

/** The state that the commands report. */
export type WordContext = {
  readonly tree: Tree;
  readonly connections: readonly Connection[];
  readonly watches: Watches<Connection>;
  /** The address of the client that asks: its only identity. */
  readonly address: string;
  readonly statistics: Statistics;
  readonly figures: () => BoardFigures | null;
  readonly standing: Standing;
  /** The settings that `conf` prints. */
  readonly settings: Readonly<Record<string, string | number>>;
};

/** The answer to a command, or to an unknown one. */
export function answerWord(word: string, context: WordContext): string {
  switch (word) {
    case "ruok":
      return "imok";
    case "isro":
      return context.standing === "none" ? "null" : "rw";
    case "envi":
      return `Environment:\nzookeeper.version=${version}\n`;
    case "conf":
      return linesOf(Object.entries(context.settings).map(([name, value]) => `${name}=${value}`));
    case "srvr":
      return requireLeader(context, () => serverLines(context));
    case "stat":
      return requireLeader(context, () => {
        const [first = "", ...others] = serverLines(context);
        return [first, "Clients:", ...context.connections.map(clientLine), "", ...others];
      });
    case "mntr":
      return requireLeader(context, () => monitorLines(context));
    case "cons":
      return linesOf(context.connections.map(clientLine));
    case "dump":
      return linesOf(dumpLines(context));
    case "wchs": {
      const { watchers, paths } = context.watches.spread;
      return linesOf([`${watchers} connections watching ${paths} paths`, `Total watches:${context.watches.size}`]);
    }
    case "wchc":
      return groupsOf(watchesOf(context));
    case "wchp":
      return groupsOf(watchesOf(context).map(([session, path]) => [path, session]));
    case "dirs": {
      // A real server reports the same size twice, too, if its log and its snapshots share a folder.
      const bytes = context.figures()?.diskBytes ?? 0;
      return linesOf([`datadir_size: ${bytes}`, `logdir_size: ${bytes}`]);
    }
    case "srst":
      context.statistics.reset();
      return "Server stats reset.\n";
    case "crst":
      for (const connection of context.connections) {
        connection.received = 0;
        connection.sent = 0;
      }
      return "Connection stats reset.\n";
    default:
      return `${word} is not executed because it is not a command of this server.\n`;
  }
}

function requireLeader({ standing }: WordContext, lines: () => readonly string[]): string {
  return standing === "none" ? "This ZooKeeper instance is not currently serving requests\n" : linesOf(lines());
}

function serverLines({ tree, connections, statistics, standing }: WordContext): readonly string[] {
  const { min, average, max } = statistics.latency;
  return [
    `Zookeeper version: ${version}`,
    `Latency min/avg/max: ${min}/${average}/${max}`,
    `Received: ${statistics.received}`,
    `Sent: ${statistics.sent}`,
    `Connections: ${connections.length}`,
    `Outstanding: ${outstandingOf(connections)}`,
    `Zxid: 0x${tree.lastZxid.toString(16)}`,
    `Mode: ${standing}`,
    `Node count: ${tree.nodes.size}`,
  ];
}

function monitorLines({ tree, connections, watches, statistics, standing, figures }: WordContext): readonly string[] {
  const { latency } = statistics;
  const board = figures();
  const values = {
    version,
    server_state: standing,
    avg_latency: latency.average,
    max_latency: latency.max,
    min_latency: latency.min,
    packets_received: statistics.received,
    packets_sent: statistics.sent,
    num_alive_connections: connections.length,
    outstanding_requests: outstandingOf(connections),
    znode_count: tree.nodes.size,
    watch_count: watches.size,
    ephemerals_count: tree.nodes.ephemeralCount,
    approximate_data_size: tree.nodes.contentBytes,
    global_sessions: tree.sessions.size,
    local_sessions: 0,
    uptime: board?.uptimeMs,
    open_file_descriptor_count: board?.openFiles,
    max_file_descriptor_count: board?.openFilesMax,
    quorum_size: board?.members?.voters,
    // ZooKeeper calls all servers that follow a leader learners.
    learners: board?.members?.connected,
    synced_followers: board?.members?.synced,
  };
  // A real server also omits the figures that it does not have.
  const known = Object.entries(values).filter(([, value]) => value !== null && value !== undefined);
  return known.map(([name, value]) => `zk_${name}\t${value}`);
}

/** The number of requests without a response. */
function outstandingOf(connections: readonly Connection[]): number {
  return connections.reduce((sum, { arrivalsUs }) => sum + arrivalsUs.size, 0);
}

function clientLine({ address, port, arrivalsUs, received, sent, session, timeoutUs }: Connection): string {
  const name = session === 0 ? "" : `,sid=0x${session.toString(16)},to=${timeoutUs / 1_000}`;
  return ` /${address}:${port}[1](queued=${arrivalsUs.size},recved=${received},sent=${sent}${name})`;
}

/** The watched paths that the client may see, each with the session of its watcher. */
function watchesOf(context: WordContext): readonly (readonly [session: string, path: string])[] {
  return [...context.watches.paths].flatMap(([{ session }, paths]) =>
    visible(paths, context).map((path) => [`0x${session.toString(16)}`, path] as const),
  );
}

/** Prints each heading once, with its items indented below it. */
function groupsOf(pairs: readonly (readonly [heading: string, item: string])[]): string {
  const groups = new Map<string, string>();
  for (const [heading, item] of pairs) groups.set(heading, `${groups.get(heading) ?? heading}\n\t${item}`);
  return linesOf([...groups.values(), ""]);
}

/** Omits the paths at and below nodes that the client may not read, since commands need no password. */
function visible(paths: Iterable<string>, { tree, address }: WordContext): readonly string[] {
  const identities = [["ip", address]] as const;
  const isHidden = (path: string): boolean => {
    let at = "/";
    for (const name of path.split("/")) {
      if (name !== "") at = childOf(at, name);
      const node = tree.nodes.get(at);
      if (node === undefined) return false;
      if (!isPermitted(node.acl, permission.read, identities)) return true;
    }
    return false;
  };
  return [...paths].filter((path) => !isHidden(path));
}

function dumpLines(context: WordContext): readonly string[] {
  const { tree } = context;
  const owners = [...tree.sessions.keys()].filter((session) => tree.nodes.ephemeralsOf(session).size > 0);
  return [
    `Global Sessions(${tree.sessions.size}):`,
    ...Array.from(tree.sessions.values(), ({ id, timeoutMs }) => `0x${id.toString(16)}\t${timeoutMs}ms`),
    `Sessions with Ephemerals (${owners.length}):`,
    ...owners.flatMap((session) => [
      `0x${session.toString(16)}:`,
      ...visible(tree.nodes.ephemeralsOf(session), context).map((path) => `\t${path}`),
    ]),
  ];
}

function linesOf(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}
