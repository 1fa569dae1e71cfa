import type { Account, Handlers, Node } from "adrift-raft/labs";

/**
 * Saves each phase before it begins, and repeats its message until all
 * shards have answered.
 */
export function coordinator(node: Node, shards: string[]): Handlers {
  let phase = node.saved;
  let waiting = new Set(shards);

  function enter(next: "prepare" | "commit" | "abort") {
    phase = next;
    node.save(phase);
    waiting = new Set(shards);
    send();
  }
  function send() {
    for (const id of waiting) node.send(id, { type: `${phase}` });
  }
  function retry() {
    if (phase !== null) send();
    if (waiting.size > 0) node.after(100, retry);
  }
  retry();

  return {
    begin: () => enter("prepare"),
    vote({ yes }, { src }) {
      if (phase !== "prepare") return;
      waiting.delete(src);
      if (!yes) enter("abort");
      else if (waiting.size === 0) enter("commit");
    },
    done(_body, { src }) {
      waiting.delete(src);
    },
  };
}

/**
 * Has no timer: after a yes, only the coordinator's decision can unlock
 * the account.
 */
export function shard(node: Node, account: Account): Handlers {
  return {
    prepare() {
      node.send("n1", { type: "vote", yes: account.prepare() });
    },
    commit() {
      account.commit();
      node.send("n1", { type: "done" });
    },
    abort() {
      account.abort();
      node.send("n1", { type: "done" });
    },
  };
}
