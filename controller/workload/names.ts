/** The names of all workloads for learners' nodes, without their code. */

/** In display order. */
export const workloadNames = [
  "echo",
  "unique-ids",
  "broadcast",
  "g-set",
  "g-counter",
  "pn-counter",
  "lin-kv",
  "set",
  "text",
  "lock",
  "kafka",
  "txn-list-append",
  "txn-rw-register",
] as const;

/** The name of a workload. */
export type WorkloadName = (typeof workloadNames)[number];
