/** The messages with which clients find partitions, and write and read their records. */

import { allOperations, api, error, leaderEpoch, throttleMs } from "./api.ts";
import {
  array,
  batches,
  boolean,
  int8,
  int16,
  int32,
  int64,
  noTopicId,
  nullableArray,
  nullableString,
  string,
  struct,
  structs,
  uuid,
} from "./fields.ts";

/** Every client's first request: which versions does the server support? */
export const apiVersions = api(
  { key: 18, first: 0, last: 3, flexibleFrom: 3 },
  { softwareName: string.from(3).or(""), softwareVersion: string.from(3).or("") },
  { error, apis: structs({ key: int16, first: int16, last: int16 }), throttleMs: throttleMs.from(1) },
);

/** Lists boards, and the partitions of topics. All topics: `null`, or an empty list in version 0. */
export const metadata = api(
  { key: 3, first: 0, last: 10, flexibleFrom: 9 },
  {
    topics: nullableArray(struct({ topicId: uuid.from(10).or(noTopicId), name: nullableString })),
    allowAutoTopicCreation: boolean.from(4).or(true),
    includeClusterOperations: boolean.from(8).or(false),
    includeTopicOperations: boolean.from(8).or(false),
  },
  {
    throttleMs: throttleMs.from(3),
    brokers: structs({ nodeId: int32, host: string, port: int32, rack: nullableString.from(1).or(null) }),
    clusterId: nullableString.from(2).or(null),
    controllerId: int32.from(1).or(-1),
    topics: structs({
      error,
      name: string,
      topicId: uuid.from(10),
      isInternal: boolean.from(1).or(false),
      partitions: structs({
        error,
        partition: int32,
        leaderId: int32,
        leaderEpoch: leaderEpoch.from(7),
        replicas: array(int32),
        isr: array(int32),
        offlineReplicas: array(int32).from(5).or([]),
      }),
      authorizedOperations: allOperations.topic.from(8),
    }),
    authorizedOperations: allOperations.cluster.from(8),
  },
);

/**
 * Appends batches. `acks`: 0 (no response), 1 or -1 (all). Versions below 3 carry an older format of records, but
 * librdkafka compresses only if they are offered.
 */
export const produce = api(
  { key: 0, first: 0, last: 7, flexibleFrom: 9 },
  {
    transactionalId: nullableString.from(3).or(null),
    acks: int16,
    timeoutMs: int32,
    topics: structs({ name: string, partitions: structs({ partition: int32, records: batches }) }),
  },
  {
    topics: structs({
      name: string,
      partitions: structs({
        partition: int32,
        error,
        baseOffset: int64,
        logAppendTimeMs: int64.from(2).or(-1),
        logStartOffset: int64.from(5).or(-1),
      }),
    }),
    throttleMs: throttleMs.from(1),
  },
);

const nameOrId = { name: string.until(12).or(""), topicId: uuid.from(13).or(noTopicId) };

/** Reads batches. Version 13 has topic ids instead of names. */
export const fetch = api(
  { key: 1, first: 4, last: 13, flexibleFrom: 12 },
  {
    replicaId: int32.or(-1),
    maxWaitMs: int32,
    minBytes: int32,
    maxBytes: int32,
    isolationLevel: int8.or(0),
    sessionId: int32.from(7).or(0),
    sessionEpoch: int32.from(7).or(-1),
    topics: structs({
      ...nameOrId,
      partitions: structs({
        partition: int32,
        currentLeaderEpoch: leaderEpoch.from(9),
        fetchOffset: int64,
        lastFetchedEpoch: leaderEpoch.from(12),
        logStartOffset: int64.from(5).or(-1),
        maxBytes: int32,
      }),
    }),
    forgottenTopics: structs({ ...nameOrId, partitions: array(int32) })
      .from(7)
      .or([]),
    rack: string.from(11).or(""),
  },
  {
    throttleMs,
    error: error.from(7).or(0),
    sessionId: int32.from(7).or(0),
    topics: structs({
      ...nameOrId,
      partitions: structs({
        partition: int32,
        error,
        highWatermark: int64,
        lastStableOffset: int64,
        logStartOffset: int64.from(5).or(-1),
        abortedTransactions: nullableArray(struct({ producerId: int64, firstOffset: int64 })).or([]),
        preferredReadReplica: int32.from(11).or(-1),
        records: batches,
      }),
    }),
  },
);

/** Finds the offset for a timestamp; -1 asks for the end, -2 for the start, -3 for the highest timestamp. */
export const listOffsets = api(
  { key: 2, first: 1, last: 7, flexibleFrom: 6 },
  {
    replicaId: int32.or(-1),
    isolationLevel: int8.from(2).or(0),
    topics: structs({
      name: string,
      partitions: structs({ partition: int32, currentLeaderEpoch: leaderEpoch.from(4), timestamp: int64 }),
    }),
  },
  {
    throttleMs: throttleMs.from(2),
    topics: structs({
      name: string,
      partitions: structs({
        partition: int32,
        error,
        timestamp: int64,
        offset: int64,
        leaderEpoch: leaderEpoch.from(4),
      }),
    }),
  },
);

/** Finds where a leader epoch ends. A consumer that has read beyond that offset has read records that were replaced. */
export const offsetForLeaderEpoch = api(
  { key: 23, first: 0, last: 4, flexibleFrom: 4 },
  {
    replicaId: int32.from(3).or(-1),
    topics: structs({
      name: string,
      partitions: structs({ partition: int32, currentLeaderEpoch: leaderEpoch.from(2), leaderEpoch: int32 }),
    }),
  },
  {
    throttleMs: throttleMs.from(2),
    topics: structs({
      name: string,
      partitions: structs({ error, partition: int32, leaderEpoch: leaderEpoch.from(1), endOffset: int64 }),
    }),
  },
);

/** Assigns an id to an idempotent producer. */
export const initProducerId = api(
  { key: 22, first: 0, last: 4, flexibleFrom: 2 },
  {
    transactionalId: nullableString.or(null),
    transactionTimeoutMs: int32.or(-1),
    producerId: int64.from(3).or(-1),
    producerEpoch: int16.from(3).or(-1),
  },
  { throttleMs, error, producerId: int64, producerEpoch: int16 },
);
