/** ListOffsets, OffsetForLeaderEpoch and DeleteRecords. */

import { timestampMax } from "../../../partitions/batch/index.ts";
import type { Found, Outcome, PartitionError } from "../../../partitions/index.ts";
import { type ErrorCode, errors, type RequestBody, type ResponseInput } from "../codec/index.ts";
import type { OpenRequest } from "../connections/index.ts";
import { parkedMsOf } from "../limits.ts";
import { type Context, topicsOf } from "./context.ts";
import { gatherPartitions, type Located, locate, partitionCodes } from "./partitions.ts";

type Item<Name extends "listOffsets" | "deleteRecords"> = RequestBody<Name>["topics"][number]["partitions"][number];
type Listed = ResponseInput<"listOffsets">["topics"][number]["partitions"][number];
type Deleted = ResponseInput<"deleteRecords">["topics"][number]["partitions"][number];

const latest = -1;
const earliest = -2;
const newest = -3;

/** Searches by time run one after the other, since each may read from the disk and expand a batch. */
export function listOffsets(context: Context, { body, connection, respond }: OpenRequest<"listOffsets">): void {
  const searches: (() => void)[] = [];
  const searchNext = (): void => {
    const search = searches.pop();
    if (search !== undefined && !connection.isClosed) context.waits.later(search);
  };
  gatherPartitions<Item<"listOffsets">, Listed>(
    body.topics,
    (name, item, done) => {
      if (item.timestamp < 0 && item.timestamp !== newest) {
        list(context, name, item, done);
        return;
      }
      searches.push(() =>
        list(context, name, item, (listed) => {
          done(listed);
          searchNext();
        }),
      );
    },
    (topics) => respond({ topics }),
  );
  searchNext();
}

/** An epoch that this partition has not reached, such as one of another cluster, has no end: -1. */
export function offsetForLeaderEpoch(context: Context, { body, respond }: OpenRequest<"offsetForLeaderEpoch">): void {
  const topics = body.topics.map(({ name, partitions }) => {
    const topic = topicsOf(context).topicNamed(name);
    const ends = partitions.map(({ partition, currentLeaderEpoch, leaderEpoch }) => {
      const found = locate(context, topic, partition, currentLeaderEpoch);
      const end = found.error === null ? found.partitions.endOfEpoch(found.at, leaderEpoch) : found;
      if (end.error !== null) return { partition, error: codeOf(end.error), endOffset: -1 };
      const isKnown = leaderEpoch >= 0 && leaderEpoch <= (topic?.partitions[partition]?.leaderEpoch ?? -1);
      if (!isKnown) return { partition, error: errors.none, endOffset: -1 };
      return { partition, error: errors.none, leaderEpoch: end.epoch, endOffset: end.endOffset };
    });
    return { name, partitions: ends };
  });
  respond({ topics });
}

/** Moves the start of logs. */
export function deleteRecords(context: Context, { body, respond }: OpenRequest<"deleteRecords">): void {
  const timeoutMs = parkedMsOf(body.timeoutMs);
  gatherPartitions<Item<"deleteRecords">, Deleted>(
    body.topics,
    (name, { partition, offset }, done) => {
      const fail = (error: number): void => done({ partition, error, lowWatermark: -1 });
      const found = locate(context, topicsOf(context).topicNamed(name), partition);
      if (found.error !== null) fail(partitionCodes[found.error]);
      else if (found.settings.cleanup === "compact") fail(errors.policyViolation);
      else {
        found.partitions.deleteRecords({ ...found.at, offset, timeoutMs }, context.nowUs, (result) => {
          if (result.error !== null) fail(partitionCodes[result.error]);
          else done({ partition, error: errors.none, lowWatermark: result.startOffset });
        });
      }
    },
    (topics) => respond({ topics }),
  );
}

function list(context: Context, name: string, item: Item<"listOffsets">, done: (listed: Listed) => void): void {
  const { partition, currentLeaderEpoch, timestamp } = item;
  const nothing = { partition, error: errors.none, timestamp: -1, offset: -1 };
  const fail = (error: PartitionError): void => done({ ...nothing, error: codeOf(error) });
  const located = locate(context, topicsOf(context).topicNamed(name), partition, currentLeaderEpoch);
  if (located.error !== null) {
    fail(located.error);
  } else if (timestamp === latest || timestamp === earliest) {
    const range = located.partitions[timestamp === latest ? "offsets" : "readable"](located.at);
    if (range.error !== null) fail(range.error);
    else {
      const offset = timestamp === latest ? range.highWatermark : range.startOffset;
      done({ ...nothing, offset, leaderEpoch: range.leaderEpoch });
    }
  } else if (timestamp < 0 && timestamp !== newest) {
    context.host.onLack?.(`Kafka offsets for the timestamp ${timestamp}`, true);
    done({ ...nothing, error: errors.unsupportedVersion });
  } else {
    const answer = (result: Outcome<Found>): void => {
      if (result.error !== null) fail(result.error);
      else if (result.found === null) done(nothing);
      else {
        const { offset, timestampMs, leaderEpoch } = result.found;
        done({ ...nothing, offset, timestamp: timestampMs, leaderEpoch });
      }
    };
    if (timestamp === newest) findNewest(context, located, answer);
    else located.partitions.findTime(located.at, timestamp, answer);
  }
}

/**
 * Finds the first record with the highest timestamp, by bisection. The highest timestamps of segments would not do: they
 * include deleted and uncommitted records. They do answer most of these searches without a read.
 */
function findNewest(context: Context, { at, partitions }: Located, done: (result: Outcome<Found>) => void): void {
  const bisect = (found: Found["found"], tooHighMs: number): void => {
    const reachedMs = found?.timestampMs ?? -1;
    const middleMs = Math.floor((reachedMs + tooHighMs) / 2);
    if (middleMs <= reachedMs || middleMs >= tooHighMs) done({ error: null, found });
    else {
      partitions.findTime(at, middleMs, (result) => {
        if (result.error !== null) done(result);
        else context.waits.later(() => bisect(result.found ?? found, result.found === null ? middleMs : tooHighMs));
      });
    }
  };
  bisect(null, timestampMax);
}

/** Older clients report error 5 to their user here, but all retry after error 6. */
function codeOf(error: PartitionError): ErrorCode {
  return partitionCodes[error === "leaderNotAvailable" ? "notLeader" : error];
}
