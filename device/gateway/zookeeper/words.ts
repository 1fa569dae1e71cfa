/** The four-letter commands that people, scripts and monitoring tools send instead of a frame. */

import type { Tree } from "../../machine/tree/index.ts";
import type { Connection } from "./connection.ts";
import type { Standing } from "./settings.ts";
import type { Watches } from "./watches.ts";

/** The version that clients see. Some of them select features by it. */
const version = "3.8.0-adrift";

/** The number of messages since the gateway started. */
export type GatewayCounters = { received: number; sent: number };

/** The state that the commands report. */
export type WordContext = {
  readonly tree: Tree;
  readonly connections: readonly Connection[];
  readonly watches: Watches<Connection>;
  readonly counters: GatewayCounters;
  readonly standing: Standing;
  /** The number of requests without a response. */
  readonly outstanding: number;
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
    default:
      return `${word} is not executed because it is not a command of this server.\n`;
  }
}

function requireLeader({ standing }: WordContext, lines: () => readonly string[]): string {
  return standing === "none" ? "This ZooKeeper instance is not currently serving requests\n" : linesOf(lines());
}

function serverLines({ tree, connections, counters, standing, outstanding }: WordContext): readonly string[] {
  return [
    `Zookeeper version: ${version}`,
    "Latency min/avg/max: 0/0.0/0",
    `Received: ${counters.received}`,
    `Sent: ${counters.sent}`,
    `Connections: ${connections.length}`,
    `Outstanding: ${outstanding}`,
    `Zxid: 0x${tree.lastZxid.toString(16)}`,
    `Mode: ${standing}`,
    `Node count: ${tree.nodes.size}`,
  ];
}

function monitorLines({ tree, connections, watches, counters, standing, outstanding }: WordContext): readonly string[] {
  const values = {
    version,
    server_state: standing,
    packets_received: counters.received,
    packets_sent: counters.sent,
    num_alive_connections: connections.length,
    outstanding_requests: outstanding,
    znode_count: tree.nodes.size,
    watch_count: watches.size,
    ephemerals_count: tree.nodes.ephemeralCount,
    global_sessions: tree.sessions.size,
  };
  return Object.entries(values).map(([name, value]) => `zk_${name}\t${value}`);
}

function clientLine({ address, requests, received, sent, session, timeoutUs }: Connection): string {
  const name = session === 0 ? "" : `,sid=0x${session.toString(16)},to=${timeoutUs / 1_000}`;
  return ` /${address}[1](queued=${requests.size},recved=${received},sent=${sent}${name})`;
}

function dumpLines({ tree }: WordContext): readonly string[] {
  const owners = [...tree.sessions.keys()].filter((session) => tree.nodes.ephemeralsOf(session).size > 0);
  return [
    `Global Sessions(${tree.sessions.size}):`,
    ...Array.from(tree.sessions.values(), ({ id, timeoutMs }) => `0x${id.toString(16)}\t${timeoutMs}ms`),
    `Sessions with Ephemerals (${owners.length}):`,
    ...owners.flatMap((session) => [
      `0x${session.toString(16)}:`,
      ...Array.from(tree.nodes.ephemeralsOf(session), (path) => `\t${path}`),
    ]),
  ];
}

function linesOf(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}
