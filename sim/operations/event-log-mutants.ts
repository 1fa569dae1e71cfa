/** Mutants by which an operator's command loses records of the event log. */

import { type RestoreRules, restoreRules } from "../../device/backup/rules.ts";
import { originalReplicas } from "../../device/machine/topics/state.ts";
import { type RemovalRules, removalRules } from "../../device/removal/rules.ts";
import { type Laws, lawful, type Mutant } from "../laws.ts";
import { type EventLogRules, eventLogRules } from "../services/event-log/rules.ts";

const section = "event log";

/** Those of a drain, then those of the count of copies, then those of a restore. */
export const recordMutants: readonly Mutant[] = [
  {
    name: "leaves-before-it-is-drained",
    section,
    consequence: "A removed board takes the only copy of a partition with it.",
    decision: "left the cluster although {0} of its partitions had not moved",
    laws: withRemovalRules({ mayLeaveRaft: () => true }),
  },
  {
    name: "drops-a-replica-too-early",
    section,
    consequence: "A removal reports success while a partition has fewer copies than before.",
    decision: "dropped a replica before its successor was in sync",
    laws: withEventLogRules({ mayCompleteReassignment: () => true }),
  },
  {
    name: "hands-over-without-its-tail",
    section,
    consequence: "A removal without any fault loses records that `acks=1` has acknowledged.",
    decision: "handed a partition over at offset {broken}, although its log ended at {correct}",
    laws: withEventLogRules({ offsetAwaitedByHandover: (_endOffset, highWatermark) => highWatermark }),
  },
  {
    name: "forgets-its-replication-factor",
    section,
    consequence: "A topic that was restored onto one board keeps one copy after the cluster has grown.",
    decision: "aimed at {broken} replicas for a topic that was created with {correct}",
    laws: withEventLogRules({ wantedReplicas: (_topic, partition) => originalReplicas(partition).length }),
  },
  {
    name: "counts-a-partial-copy",
    section,
    consequence: "A board with the only complete copy of a partition is reported as safe to lose.",
    decision: "counted copies on {broken}, although only {correct} had all records",
    laws: withRemovalRules({ countedCopies: (_complete, replicas) => replicas }),
  },
  {
    name: "distrusts-its-only-copy",
    section,
    consequence: "Damage in Raft's log takes a partition offline whose records are intact.",
    decision: "reported its records as lost when it rejoined, although no other board had them",
    laws: withRemovalRules({ trustsInheritedRecords: () => false }),
  },
  {
    name: "deletes-its-only-copy",
    section,
    consequence: "A board that returns after its removal deletes records that no other board has.",
    decision: "deleted a former replica without having seen another board take it over",
    laws: withEventLogRules({ mayDeleteFormerReplica: () => true }),
  },
  {
    name: "restores-from-one-replica",
    section,
    consequence: "A restore loses a damaged batch that is intact on another board.",
    decision: "read a partition from its best replica alone",
    laws: withRestoreRules({ replicasToMerge: (ranked) => ranked.slice(0, 1) }),
  },
  {
    name: "stops-at-a-damaged-batch",
    section,
    consequence: "One flipped bit costs a restore all later records of the partition.",
    decision: "dropped the intact batches behind a damaged one",
    laws: withRestoreRules({ continuesAfterLoss: () => false }),
  },
  {
    name: "hides-its-losses",
    section,
    consequence: "A restore loses records that its plan has not named.",
    decision: "left the lost offsets out of its plan",
    laws: withRestoreRules({ reportedLosses: () => [] }),
  },
];

function withEventLogRules(broken: Partial<EventLogRules>): Laws {
  return { ...lawful, services: { "event-log": { ...eventLogRules, ...broken } } };
}

function withRestoreRules(broken: Partial<RestoreRules>): Laws {
  return { ...lawful, restoreRules: { ...restoreRules, ...broken } };
}

function withRemovalRules(broken: Partial<RemovalRules>): Laws {
  return { ...lawful, departureRules: { ...removalRules, ...broken } };
}
