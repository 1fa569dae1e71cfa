import type { Account, Handlers, Node } from "adrift-raft/labs";

/**
 * Runs on n1, at each start. `shards` are the names of all other nodes.
 */
export function coordinator(node: Node, shards: string[]): Handlers {
  return {
    begin() {
      for (const id of shards) node.send(id, { type: "change" });
    },
  };
}

/** Runs on each other node, at each start. */
export function shard(node: Node, account: Account): Handlers {
  return {
    change() {
      if (account.prepare()) account.commit();
    },
  };
}
