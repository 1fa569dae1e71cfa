/** The names and promises of all workloads for learners' nodes, without their code. */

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

/** What must hold in each workload, in a few words. */
export const workloadPromises: { readonly [Name in WorkloadName]: string } = {
  echo: "the answer equals what was sent",
  "unique-ids": "no id is issued twice, not even after a crash",
  broadcast: "in the end, every node has every acknowledged message",
  "g-set": "in the end, every node has every acknowledged element",
  "g-counter": "in the end, every node reports the sum",
  "pn-counter": "in the end, every node reports the sum",
  "lin-kv": "linearizable: all clients see one store, which executes one operation after the other",
  set: "in the end, every node has what was added and not removed",
  text: "in the end, all nodes have the same text",
  lock: "no write with an older fencing token follows one with a newer token",
  kafka: "no acknowledged record is lost, offsets increase, and none is skipped",
  "txn-list-append": "transactions on lists, as strict as --consistency-models demands",
  "txn-rw-register": "transactions on registers, as strict as --consistency-models demands",
};

/** How the travel times of messages can vary. */
export const latencyDistributions = ["constant", "uniform", "exponential"] as const;
