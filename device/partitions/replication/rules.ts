/** The rules of replication, each a pure function, so that a mutant can replace one. */

import { type BoardNumber, mayCompleteReassignment, topicsRules } from "../../machine/topics/index.ts";

/** The correct rules. */
export const replicationRules = {
  /** `acks=all` waits for the high watermark; `acks=1` only for the leader's own log. */
  acknowledgedOffset(acks: 1 | -1, ownOffset: number, highWatermark: number): number {
    return acks === 1 ? ownOffset : highWatermark;
  },

  /** Until the controller has decided on a new ISR, the high watermark waits for the members of both. */
  countedReplicas(isr: readonly BoardNumber[], requested: readonly BoardNumber[] | null): readonly BoardNumber[] {
    return requested === null ? isr : [...isr, ...requested];
  },

  /** The high watermark may have waited only for a replica that has just left the ISR (KAFKA-13091). */
  advancesAfterIsrChange(): boolean {
    return true;
  },

  /** The leader applies the controller's rule too (KIP-903). A mutant must replace it in both places. */
  mayEnterIsr: topicsRules.mayEnterIsr,

  /** A replica is dropped only when its successor is in sync. */
  mayCompleteReassignment,

  /** A leader that is dropped first passes on its whole log, since `acks=1` acknowledges records above the high watermark. */
  offsetAwaitedByHandover(endOffset: number, _highWatermark: number): number {
    return endOffset;
  },

  /** A board deletes a former replica only if it has seen the others take over. Otherwise it may have the only copy. */
  mayDeleteFormerReplica(hasSeenCompletion: boolean): boolean {
    return hasSeenCompletion;
  },

  /** A new follower keeps its whole log until the leader finds a divergence: its high watermark lags (KIP-101). */
  offsetKeptByFollower(endOffset: number, _highWatermark: number): number {
    return endOffset;
  },

  /** Both logs may continue the leader's epoch differently, so the follower keeps only the shorter part (KIP-279). */
  commonOffset(leadersEndOfEpoch: number, ownEndOfEpoch: number): number {
    return Math.min(leadersEndOfEpoch, ownEndOfEpoch);
  },

  /** A leader whose disk may have lost records waits for a replica that has them all: see `comparison.ts`. */
  mustCompare(eligibleReplicas: number): boolean {
    return eligibleReplicas > 0;
  },

  /** A leader recognises a repeated batch even if an earlier leader appended the original. */
  recognisesRepetition(_originalEndOffset: number, _epochStartOffset: number): boolean {
    return true;
  },

  /** A repetition waits as its original does, which may not be replicated yet. */
  offsetAwaitedByRepetition(originalEndOffset: number): number {
    return originalEndOffset;
  },

  /** Consumers read only committed records: a new leader may replace the others. */
  consumersBound(highWatermark: number, _endOffset: number): number {
    return highWatermark;
  },

  /** Records, tombstones and producers age by the monotonic clock. A wall clock may jump by weeks. */
  clockOfAges(monotonicMs: number, _wallMs: number): number {
    return monotonicMs;
  },

  /**
   * What compaction has removed may include a tombstone for a value in the follower's log. Only a follower that has
   * copied its whole log from this leader, without being fenced, is sure to get all tombstones that it needs.
   */
  mustCopyAgain(skipsRecords: boolean, isOneCopy: boolean): boolean {
    return skipsRecords && !isOneCopy;
  },
};

/** The set of rules that a board's replicas use. */
export type ReplicationRules = typeof replicationRules;
