/** The settings of the event log's clients, and of the topic that they create. */

import { defaultTopicSettings, type TopicSettings } from "../../../device/machine/topics/index.ts";

/**
 * Every client of the workload produces, and the first `consumers` of them also consume. So with one client for each
 * board and `besideBoards`, both sides of any cut have a producer.
 */
export type EventLogSettings = {
  readonly partitions: number;
  /** A bench with fewer boards uses them all. */
  readonly replicas: number;
  /** Minimum ISR, flushing, unclean elections, ELR, retention and compaction. */
  readonly topic: TopicSettings;
  readonly acks: 0 | 1 | "all";
  /** Whether a leader can recognise a repeated batch. As in Kafka, this takes effect only with `acks: all`. */
  readonly idempotent: boolean;
  /** The members of the one group. There are at most as many as clients. */
  readonly consumers: number;
  /** The silence after which the coordinator removes a member; at least 1,000. */
  readonly sessionTimeoutMs: number;
  /** How often a consumer commits. After a rebalance, the records since the last commit are read again. */
  readonly commitEveryMs: number;
  /** What only the clients of campaigns do. */
  readonly variety?: Variety;
};

/** Further behaviour of clients. Each also draws the versions of its requests, and how often it asks for metadata. */
export type Variety = {
  /** Whether every second consumer has a `group.instance.id`. */
  readonly staticMembers: boolean;
  /** The mean time between two restarts of a consumer; `null` for none. */
  readonly restartEveryMs: number | null;
  /** Whether consumers delete the records below their committed offsets now and then. */
  readonly deletesRecords: boolean;
  /** The number of different keys of records, for compaction. Producers also delete keys. 0: records have no key. */
  readonly keys: number;
  /** The timestamp of all records, as from a producer with a wrong clock. */
  readonly timestampMs: number;
};

/** With these, no acknowledged record is lost, and none is stored twice. */
export const defaultEventLogSettings: EventLogSettings = {
  partitions: 1,
  replicas: 3,
  topic: defaultTopicSettings,
  acks: "all",
  idempotent: true,
  consumers: 2,
  sessionTimeoutMs: 2_000,
  commitEveryMs: 500,
};

/** The name of the topic. On boards that outlive the run, it follows the run's prefix. */
export const topicName = "events";

/** The name of the group, likewise. */
export const groupName = "readers";
