/**
 * What happens in the event log, as in `events.jsonl`. Names of topics and groups include the run's prefix. `index` is the
 * entry of Raft's log that made a change. A real bench has the commit index reported before the query that found it.
 */

import type { NodeName } from "../../../hardware/model.ts";

/** A partition is new, or its roles have changed. */
export type PartitionEvent = {
  readonly atUs: number;
  readonly kind: "partition";
  readonly index: number;
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly NodeName[];
  readonly leader: NodeName | null;
  readonly leaderEpoch: number;
  readonly isr: readonly NodeName[];
  readonly elr: readonly NodeName[];
};

/** A sample of one replica's log, taken only if it has changed. Only a leader's `highWatermark` is current. */
export type ReplicaLogEvent = {
  readonly atUs: number;
  readonly kind: "replicaLog";
  readonly topic: string;
  readonly partition: number;
  readonly board: NodeName;
  readonly startOffset: number;
  readonly highWatermark: number;
  readonly endOffset: number;
  /** The leader epoch of the last record, or -1. It shows which records a later leader lacks. */
  readonly lastEpoch: number;
  /** Set while every change is sampled. Without it, the log may have grown since. */
  readonly isExact?: true;
};

/** A group has a new generation, or the assignment of one. A member is named by its client id: the client's name. */
export type GenerationEvent = {
  readonly atUs: number;
  readonly kind: "generation";
  readonly index: number;
  readonly group: string;
  readonly generation: number;
  readonly members: readonly { readonly client: string; readonly partitions: readonly number[] }[];
};

/** A group has stored an offset: that of the next record to read. */
export type GroupOffsetEvent = {
  readonly atUs: number;
  readonly kind: "groupOffset";
  readonly index: number;
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
};

/** A topic, a group, or one offset of a group no longer exists. */
export type DeletedEvent = { readonly atUs: number; readonly index: number } & (
  | { readonly kind: "topicDeleted"; readonly topic: string }
  | { readonly kind: "groupDeleted"; readonly group: string }
  | { readonly kind: "offsetDeleted"; readonly group: string; readonly topic: string; readonly partition: number }
);

/** A client has found a partition's leader in an epoch that is new to it, or another ISR. */
export type PartitionReachedEvent = {
  readonly atUs: number;
  readonly kind: "partitionReached";
  readonly client: string;
  readonly partition: number;
  readonly leader: NodeName;
  readonly leaderEpoch: number;
  readonly isr: readonly NodeName[];
};

/** A consumer begins to read these partitions at the group's offsets. With none, it has given up those that it had. */
export type AssignedEvent = {
  readonly atUs: number;
  readonly kind: "assigned";
  readonly client: string;
  /** The board that the client tries first, and beside which it runs with `besideBoards`. */
  readonly board: NodeName;
  readonly generation: number;
  readonly partitions: readonly number[];
};

/**
 * The final reader has read a partition up to its end, after every producer's last record. An acknowledged record that
 * it has not read is lost. If a partition lacks this event, the final read did not finish.
 */
export type ReadToEndEvent = {
  readonly atUs: number;
  readonly kind: "readToEnd";
  readonly partition: number;
  /** Above 0 only if records were deleted on purpose. */
  readonly startOffset: number;
  readonly endOffset: number;
};

/** The events of the clients. They need no view of the boards, so every run has them. */
export type LogClientEvent = PartitionReachedEvent | AssignedEvent | ReadToEndEvent;

/** Any event of the event log. */
export type EventLogEvent =
  PartitionEvent | ReplicaLogEvent | GenerationEvent | GroupOffsetEvent | DeletedEvent | LogClientEvent;
