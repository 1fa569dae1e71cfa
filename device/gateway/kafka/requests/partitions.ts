/** What the requests for partitions share: finding a partition, and the codes of its errors. */

import type { Topic, TopicSettings } from "../../../machine/topics/index.ts";
import type { PartitionError, PartitionId, Partitions } from "../../../partitions/index.ts";
import { type ErrorCode, errors } from "../codec/index.ts";
import { gather } from "../waits.ts";
import { type Context, hasMetadataUpTo } from "./context.ts";

/** A partition that exists, and this board's replicas. */
export type Located = {
  readonly error: null;
  readonly at: PartitionId;
  readonly settings: TopicSettings;
  readonly partitions: Partitions;
};

/** Kafka's code for each error of a partition. */
export const partitionCodes: Readonly<Record<PartitionError, ErrorCode>> = {
  offsetOutOfRange: errors.offsetOutOfRange,
  unknownPartition: errors.unknownTopicOrPartition,
  leaderNotAvailable: errors.leaderNotAvailable,
  notLeader: errors.notLeaderOrFollower,
  timedOut: errors.requestTimedOut,
  busy: errors.requestTimedOut,
  tooLarge: errors.messageTooLarge,
  notEnoughReplicas: errors.notEnoughReplicas,
  notEnoughReplicasAfterAppend: errors.notEnoughReplicasAfterAppend,
  outOfOrderSequence: errors.outOfOrderSequenceNumber,
  invalidProducerEpoch: errors.invalidProducerEpoch,
  storage: errors.kafkaStorageError,
  fencedLeaderEpoch: errors.fencedLeaderEpoch,
  unknownLeaderEpoch: errors.unknownLeaderEpoch,
};

/** Finds a partition. A board that is starting, behind or cut off may lack its metadata, and sends the client elsewhere. */
export function locate(
  context: Context,
  topic: Topic | undefined,
  partition: number,
  leaderEpoch = -1,
): Located | { readonly error: PartitionError } {
  const { partitions, host } = context;
  if (partitions === null) return { error: "notLeader" };
  if (topic?.partitions[partition] === undefined) {
    return { error: hasMetadataUpTo(context, host.progress().committed) ? "unknownPartition" : "notLeader" };
  }
  const at = leaderEpoch < 0 ? { topic: topic.id, partition } : { topic: topic.id, partition, leaderEpoch };
  return { error: null, at, settings: topic.settings, partitions };
}

/** Starts a task for each partition of a request, and calls `done` with the results in the shape of the request. */
export function gatherPartitions<Item, Result>(
  topics: readonly { readonly name: string; readonly partitions: readonly Item[] }[],
  start: (name: string, item: Item, done: (result: Result) => void) => void,
  done: (topics: readonly { readonly name: string; readonly partitions: readonly Result[] }[]) => void,
): void {
  gather(
    topics,
    ({ name, partitions: items }, topicDone) =>
      gather<Item, Result>(
        items,
        (item, itemDone) => start(name, item, itemDone),
        (partitions) => topicDone({ name, partitions }),
      ),
    done,
  );
}
