/** The services of the measure. Each file in `pairs` has a bug, which the argument `repaired` removes. */

/** A file in `pairs`, and how to test it. */
export type Pair = {
  readonly name: string;
  /** A file in `models`. */
  readonly model: "register" | "write-once" | "counter" | "gift-card";
  readonly nodeCount: number;
  /** A correct service that is easy to mistake for a broken one. */
  readonly hasNoBug?: true;
};

export const pairs: readonly Pair[] = [
  { name: "check-then-act", model: "gift-card", nodeCount: 1 },
  { name: "unshared-folder", model: "register", nodeCount: 3 },

  { name: "unflushed-rename", model: "register", nodeCount: 1 },
  { name: "unflushed-unlink", model: "counter", nodeCount: 1 },
  { name: "torn-tail", model: "register", nodeCount: 1 },
  { name: "early-group-commit", model: "write-once", nodeCount: 1 },
  { name: "missing-transaction", model: "register", nodeCount: 1 },

  { name: "fire-and-forget", model: "write-once", nodeCount: 3 },
  { name: "unflushed-replica", model: "write-once", nodeCount: 3 },
  { name: "skipping-cursor", model: "write-once", nodeCount: 3 },
  { name: "missing-acknowledgement", model: "write-once", nodeCount: 3 },
  { name: "half-open-stream", model: "write-once", nodeCount: 3 },
  { name: "half-open-websocket", model: "write-once", nodeCount: 3 },
  { name: "slow-convergence", model: "write-once", nodeCount: 3, hasNoBug: true },

  { name: "retried-post", model: "counter", nodeCount: 3 },
  { name: "replies-by-order", model: "register", nodeCount: 3 },
  { name: "stuck-breaker", model: "register", nodeCount: 3 },
  { name: "dead-followers", model: "register", nodeCount: 3 },
  { name: "shard-takeover", model: "register", nodeCount: 3 },
  { name: "stale-lease", model: "register", nodeCount: 3 },
];
