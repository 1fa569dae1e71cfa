/** Mutants of the event log. Several are bugs that Kafka has had. Only worlds with the service can catch them. */

import { type Laws, lawful, type Mutant } from "../../laws.ts";
import { type EventLogRules, eventLogRules } from "./rules.ts";

function broken(rules: Partial<EventLogRules>): Laws {
  return { ...lawful, services: { "event-log": { ...eventLogRules, ...rules } } };
}

const section = "event log";

/** The mutants of the partitions, the controller and the groups. */
export const eventLogMutants: readonly Mutant[] = [
  {
    name: "acknowledges-before-the-high-watermark",
    section,
    consequence: "Records that were confirmed as safe (`acks=all`) are lost with their leader.",
    decision:
      "was ready to acknowledge the records before offset {broken}, although the in-sync replicas had confirmed only those before {correct}",
    laws: broken({ acknowledgedOffset: (_acks, ownOffset) => ownOffset }),
  },
  {
    name: "shrinks-its-isr-without-asking",
    section,
    consequence: "A leader commits records that the replica which succeeds it does not have.",
    decision: "counted on a new list of in-sync replicas before the controller had agreed to it",
    laws: broken({ countedReplicas: (isr, requested) => requested ?? isr }),
  },
  {
    name: "elects-outside-the-isr",
    section,
    consequence: "A replica that has missed committed records leads, and the others delete them.",
    decision: "chose a partition's leader among all its replicas, whether they were in sync or not",
    laws: broken({ candidates: ({ replicas }) => replicas }),
  },
  {
    name: "truncates-to-its-high-watermark",
    section,
    consequence: "A follower deletes committed records, which are lost if it must lead next (KIP-101).",
    decision: "began to follow and deleted its records from offset {broken} on, without asking the leader",
    laws: broken({ offsetKeptByFollower: (_endOffset, highWatermark) => highWatermark }),
  },
  {
    name: "trusts-a-rebooted-replica",
    section,
    consequence: "A restarted replica counts as in sync for records that it has lost (KIP-903).",
    decision: "accepted a replica as in sync for what it had fetched before it restarted",
    laws: broken({ mayEnterIsr: (board) => !board.isFenced }),
  },
  {
    name: "forgets-producers-at-failover",
    section,
    consequence: "A new leader stores records a second time when their producer repeats them.",
    decision: "took repeated records for new ones, because an earlier leader had stored the originals",
    laws: broken({ recognisesRepetition: (endOffset, epochStartOffset) => endOffset > epochStartOffset }),
  },
  {
    name: "answers-a-repetition-too-early",
    section,
    consequence: "Repeated records are acknowledged while only the leader has the originals.",
    decision: "acknowledged repeated records without waiting for the originals to be copied",
    laws: broken({ offsetAwaitedByRepetition: () => 0 }),
  },
  {
    name: "accepts-commits-of-an-old-generation",
    section,
    consequence: "A consumer that was removed from its group overwrites the reading position of its successor.",
    decision: "accepted a reading position from a consumer that was not among its group's current members",
    laws: broken({ acceptsCommit: () => true }),
  },
  {
    name: "keeps-the-generation",
    section,
    consequence: "After a rebalance, a partition's previous consumer can still move the reading position.",
    decision:
      "divided a group's partitions anew, but kept the assignment's number {broken} instead of raising it to {correct}",
    laws: broken({ nextGeneration: (generation) => Math.max(1, generation) }),
  },
  {
    name: "serves-above-the-high-watermark",
    section,
    consequence: "A consumer reads a record that the next leader replaces.",
    decision: "let consumers read up to offset {broken}, although only the records before {correct} were committed",
    laws: broken({ consumersBound: (_highWatermark, endOffset) => endOffset }),
  },
  {
    name: "deletes-the-open-segment",
    section,
    consequence: "The removal of old records also deletes the newest, before consumers have read them.",
    decision: "deleted the file of records that it was still writing",
    laws: broken({
      mustDeleteSegment: (segment, settings) =>
        segment.isOpen
          ? segment.endOffset <= segment.highWatermark
          : eventLogRules.mustDeleteSegment(segment, settings),
    }),
  },
  {
    name: "ages-records-by-the-wall-clock",
    section,
    consequence: "When a board's clock jumps ahead, records are deleted before their time.",
    decision: "measured the age of records by its wall clock",
    laws: broken({ clockOfAges: (_monotonicMs, wallMs) => wallMs }),
  },
  {
    name: "misses-a-tombstone",
    section,
    consequence: "A replica that was away keeps the value of a deleted key, and serves it when it leads.",
    decision: "kept its log, although compaction had removed records that it had never received",
    laws: broken({ mustCopyAgain: () => false }),
  },
  {
    name: "takes-a-loss-for-retention",
    section,
    consequence: "A replica that has lost its oldest segment leads, and the others delete their copies.",
    decision:
      "let its log start at offset {broken}, although only the records before {correct} were deleted on purpose",
    laws: broken({ recordedStart: Math.max }),
  },
  {
    name: "leads-without-comparing",
    section,
    consequence:
      "A replica whose disk has lost the newest records leads, and the others delete their copies (KIP-966).",
    decision: "led after a restart before another complete replica had confirmed its log",
    laws: broken({ mustCompare: () => false }),
  },
  {
    name: "waits-for-a-removed-replica",
    section,
    consequence:
      "After a slow replica was dropped, producers time out although all others have their records (KAFKA-13091).",
    decision: "did not check which records were committed after its in-sync replicas had changed",
    laws: broken({ advancesAfterIsrChange: () => false }),
  },
];
