/** Sentinel's queries, with which a client finds the leader's own address, and the events that make it ask again. */

import type { BoardAddress } from "../../gateway.ts";
import type { CacheFigures, Standby } from "../backend.ts";
import { error, map, nullArray, type Reply } from "../resp/index.ts";
import type { Connection } from "./connection.ts";
import type { ServerCommand, ServerCommands } from "./server.ts";
import type { Subscriptions } from "./subscriptions.ts";

/** The name under which clients ask for the cache: the one in Sentinel's own examples. */
const masterName = "mymaster";

const replicas = query((connection, figures) =>
  standbysFor(connection, figures).map((address) => map(fieldsOf(address, "slave"))),
);

/** The subcommands of `SENTINEL`. */
export const sentinelCommands: ServerCommands = {
  "sentinel|get-master-addr-by-name": {
    arity: 3,
    run(connection, [, , name], { backend }) {
      const figures = backend.figures();
      const address = name === masterName && isUp(connection, figures) ? leaderFor(connection, figures) : undefined;
      return address === undefined ? nullArray : [address.host, String(address.port)];
    },
  },
  "sentinel|masters": { arity: 2, run: (connection, _, { backend }) => [master(connection, backend.figures())] },
  "sentinel|master": query(master),
  "sentinel|replicas": replicas,
  "sentinel|slaves": replicas,
  "sentinel|sentinels": query((connection, figures) =>
    sentinelsFor(connection, figures).map((address) => map(fieldsOf(address, "sentinel"))),
  ),
};

/** Publishes what Sentinel does after a failover. node-redis reacts only to `+slave`, most others to `+switch-master`. */
export function announceSwitch(subscriptions: Subscriptions, former: string, next: string): void {
  for (const channel of ["+switch-master", "+slave"]) {
    for (const subscription of subscriptions.matching(channel)) {
      const [from, to] = [former, next].map((board) => addressFor(subscription.subscriber, board));
      if (from === undefined || to === undefined) continue;
      const [old, current] = [`${from.host} ${from.port}`, `${to.host} ${to.port}`];
      const text =
        channel === "+slave"
          ? `slave ${from.host}:${from.port} ${old} @ ${masterName} ${current}`
          : `${masterName} ${old} ${current}`;
      subscriptions.send(subscription, channel, text);
    }
  }
}

/** The address at which a client reaches the cache's leader, if there is one. */
export function leaderFor(connection: Connection, { leader }: CacheFigures): BoardAddress | undefined {
  return leader === null ? undefined : addressFor(connection, leader.board);
}

/** The standbys whose addresses are known, with those at which a client reaches them. */
export function standbysFor({ peer }: Connection, { standbys }: CacheFigures): readonly (Standby & BoardAddress)[] {
  return (peer.boards ?? []).flatMap((address) =>
    standbys.filter(({ board }) => board === address.board).map((standby) => ({ ...standby, ...address })),
  );
}

function sentinelsFor({ peer }: Connection, { removed }: CacheFigures): readonly BoardAddress[] {
  return (peer.boards ?? []).filter(({ board }) => !removed.includes(board));
}

/** If a board's address is unknown, one that relays to it. */
function addressFor({ peer }: Connection, name: string): BoardAddress | undefined {
  return peer.boards?.find(({ board }) => board === name) ?? peer.boards?.[0];
}

/** A board that does not lead answers only if it reaches no leader, except to its listeners, which it never relays. */
function isUp(connection: Connection, { isLeader }: CacheFigures): boolean {
  return isLeader || connection.subscriptionCount > 0;
}

function query(answer: (connection: Connection, figures: CacheFigures) => Reply): ServerCommand {
  return {
    arity: 3,
    run: (connection, [, , name], { backend }) =>
      name === masterName ? answer(connection, backend.figures()) : error("ERR No such master with that name"),
  };
}

function master(connection: Connection, figures: CacheFigures): Reply {
  const address = leaderFor(connection, figures);
  const flags = isUp(connection, figures) && address !== undefined ? "master" : "master,s_down,disconnected";
  const boards = Math.max(1, sentinelsFor(connection, figures).length);
  const counts = {
    "config-epoch": figures.leader?.token ?? 0,
    "num-slaves": figures.standbys.length,
    "num-other-sentinels": boards - 1,
    quorum: Math.floor(boards / 2) + 1,
  };
  const fields = fieldsOf(address ?? { board: "", host: "", port: 0 }, flags, masterName);
  return map([...fields, ...Object.entries(counts).flat().map(String)]);
}

function fieldsOf({ board, host, port }: BoardAddress, flags: string, name = `${host}:${port}`): readonly string[] {
  return ["name", name, "ip", host, "port", String(port), "runid", board, "flags", flags];
}
