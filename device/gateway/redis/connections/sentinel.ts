/**
 * Sentinel's queries, with which a client finds the leader's own address. No `+switch-master` is published: a change of
 * the leader closes the connections of all subscribers, and their libraries then ask again.
 */

import type { BoardAddress } from "../../gateway.ts";
import type { CacheFigures } from "../backend.ts";
import { error, map, nullArray, type Reply } from "../resp/index.ts";
import type { Connection } from "./connection.ts";
import type { ServerCommand, ServerCommands } from "./server.ts";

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
      const address = name === masterName && figures.isLeader ? leaderFor(connection, figures) : undefined;
      return address === undefined ? nullArray : [address.host, String(address.port)];
    },
  },
  "sentinel|masters": { arity: 2, run: (connection, _, { backend }) => [master(connection, backend.figures())] },
  "sentinel|master": query(master),
  "sentinel|replicas": replicas,
  "sentinel|slaves": replicas,
  "sentinel|sentinels": query(({ peer }) => (peer.boards ?? []).map((address) => map(fieldsOf(address, "sentinel")))),
};

/** The address at which a client reaches the cache's leader, if there is one; failing that, a board that relays to it. */
export function leaderFor({ peer }: Connection, { leader }: CacheFigures): BoardAddress | undefined {
  if (leader === null) return undefined;
  return peer.boards?.find(({ board }) => board === leader.board) ?? peer.boards?.[0];
}

/** The addresses at which a client reaches the standbys. */
export function standbysFor({ peer }: Connection, { standbys }: CacheFigures): readonly BoardAddress[] {
  return (peer.boards ?? []).filter((address) => standbys.some(({ board }) => board === address.board));
}

function query(answer: (connection: Connection, figures: CacheFigures) => Reply): ServerCommand {
  return {
    arity: 3,
    run: (connection, [, , name], { backend }) =>
      name === masterName ? answer(connection, backend.figures()) : error("ERR No such master with that name"),
  };
}

/** A board that answers although it does not lead has no leader in reach, so it reports the master as down. */
function master(connection: Connection, figures: CacheFigures): Reply {
  const address = leaderFor(connection, figures);
  const flags = figures.isLeader && address !== undefined ? "master" : "master,s_down,disconnected";
  const boards = connection.peer.boards?.length ?? 1;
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
