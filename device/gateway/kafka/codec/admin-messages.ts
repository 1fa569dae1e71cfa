/** The messages that manage topics and their settings. */

import { api, error, message, throttleMs } from "./api.ts";
import {
  array,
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

const setting = { name: string, value: nullableString };

/** Type 2 is a topic, type 4 a board. */
const resource = { type: int8, name: string };

/** Where a setting's value comes from: 1 is the topic itself, 5 the default. */
const source = int8;

/** Creates topics. A count of -1 selects the default, or is implied by `assignments`. */
export const createTopics = api(
  { key: 19, first: 0, last: 7, flexibleFrom: 5 },
  {
    topics: structs({
      name: string,
      partitionCount: int32,
      replicationFactor: int16,
      assignments: structs({ partition: int32, replicas: array(int32) }).or([]),
      configs: structs(setting).or([]),
    }),
    timeoutMs: int32,
    validateOnly: boolean.from(1).or(false),
  },
  {
    throttleMs: throttleMs.from(2),
    topics: structs({
      name: string,
      topicId: uuid.from(7).or(noTopicId),
      error,
      message: message.from(1),
      partitionCount: int32.from(5).or(-1),
      replicationFactor: int16.from(5).or(-1),
      configs: nullableArray(struct({ ...setting, isReadOnly: boolean, source, isSensitive: boolean.or(false) }))
        .from(5)
        .or([]),
    }),
  },
);

/** Deletes topics: by `names`, or in version 6 by `topics`, each with a name or an id. */
export const deleteTopics = api(
  { key: 20, first: 0, last: 6, flexibleFrom: 4 },
  {
    topics: structs({ name: nullableString, topicId: uuid.or(noTopicId) })
      .from(6)
      .or([]),
    names: array(string).until(5).or([]),
    timeoutMs: int32,
  },
  {
    throttleMs: throttleMs.from(1),
    topics: structs({ name: nullableString, topicId: uuid.from(6).or(noTopicId), error, message: message.from(5) }),
  },
);

/** Raises the number of partitions to `partitionCount`. `assignments` has one item for each new partition. */
export const createPartitions = api(
  { key: 37, first: 0, last: 3, flexibleFrom: 2 },
  {
    topics: structs({
      name: string,
      partitionCount: int32,
      assignments: nullableArray(struct({ replicas: array(int32) })).or(null),
    }),
    timeoutMs: int32,
    validateOnly: boolean.or(false),
  },
  { throttleMs, topics: structs({ name: string, error, message }) },
);

/** Moves the start of logs to `offset`; -1 is the high watermark. */
export const deleteRecords = api(
  { key: 21, first: 0, last: 2, flexibleFrom: 2 },
  { topics: structs({ name: string, partitions: structs({ partition: int32, offset: int64 }) }), timeoutMs: int32 },
  {
    throttleMs,
    topics: structs({ name: string, partitions: structs({ partition: int32, lowWatermark: int64, error }) }),
  },
);

/** Returns settings; `keys: null` asks for all. `@platformatic/kafka` 1.35 misreads version 2, and needs 4. */
export const describeConfigs = api(
  { key: 32, first: 0, last: 4, flexibleFrom: 4 },
  {
    resources: structs({ ...resource, keys: nullableArray(string).or(null) }),
    includeSynonyms: boolean.from(1).or(false),
    includeDocumentation: boolean.from(3).or(false),
  },
  {
    throttleMs,
    resources: structs({
      error,
      message,
      ...resource,
      configs: structs({
        ...setting,
        isReadOnly: boolean,
        isDefault: boolean.until(0),
        source: source.from(1),
        isSensitive: boolean.or(false),
        synonyms: structs({ ...setting, source })
          .from(1)
          .or([]),
        valueType: int8.from(3).or(0),
        documentation: nullableString.from(3).or(null),
      }),
    }),
  },
);

/** Replaces all settings of resources: those that the request omits return to their defaults. */
export const alterConfigs = api(
  { key: 33, first: 0, last: 2, flexibleFrom: 2 },
  { resources: structs({ ...resource, configs: structs(setting) }), validateOnly: boolean.or(false) },
  { throttleMs, resources: structs({ error, message, ...resource }) },
);

/** Changes single settings. `operation` 0 sets one, 1 restores its default, 2 adds to a list, and 3 removes from it. */
export const incrementalAlterConfigs = api(
  { key: 44, first: 0, last: 1, flexibleFrom: 1 },
  {
    resources: structs({ ...resource, configs: structs({ name: string, operation: int8, value: nullableString }) }),
    validateOnly: boolean.or(false),
  },
  { throttleMs, resources: structs({ error, message, ...resource }) },
);

/** `null` stands for all partitions. */
const partitionsOrAll = nullableArray(struct({ name: string, partitions: array(int32) }));

/** Returns the sizes of one board's replicas. */
export const describeLogDirs = api(
  { key: 35, first: 0, last: 3, flexibleFrom: 2 },
  { topics: partitionsOrAll },
  {
    throttleMs,
    error: error.from(3).or(0),
    folders: structs({
      error,
      path: string,
      topics: structs({
        name: string,
        partitions: structs({ partition: int32, sizeBytes: int64, offsetLag: int64, isFuture: boolean.or(false) }),
      }),
    }),
  },
);

/** Elects the leaders of partitions. `kind` 0 is a preferred election, 1 an unclean one. */
export const electLeaders = api(
  { key: 43, first: 0, last: 2, flexibleFrom: 2 },
  { kind: int8.from(1).or(0), topics: partitionsOrAll, timeoutMs: int32 },
  {
    throttleMs,
    error: error.from(1).or(0),
    topics: structs({ name: string, partitions: structs({ partition: int32, error, message }) }),
  },
);
