/** ListOffsets and DeleteRecords. */

import type { PartitionError } from "../../../partitions/index.ts";
import { errors, type RequestBody, type ResponseInput } from "../codec/index.ts";
import type { OpenRequest } from "../connections/index.ts";
import { parkedMsOf } from "../limits.ts";
import { type Context, topicsOf } from "./context.ts";
import { gatherPartitions, locate, partitionCodes } from "./partitions.ts";

type Item<Name extends "listOffsets" | "deleteRecords"> = RequestBody<Name>["topics"][number]["partitions"][number];
type Listed = ResponseInput<"listOffsets">["topics"][number]["partitions"][number];
type Deleted = ResponseInput<"deleteRecords">["topics"][number]["partitions"][number];

const latest = -1;
const earliest = -2;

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
      if (item.timestamp < 0) {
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
  // Older clients report error 5 to their user here, but all retry after error 6.
  const fail = (error: PartitionError): void =>
    done({ ...nothing, error: partitionCodes[error === "leaderNotAvailable" ? "notLeader" : error] });
  const located = locate(context, topicsOf(context).topicNamed(name), partition, currentLeaderEpoch);
  if (located.error !== null) {
    fail(located.error);
  } else if (timestamp === latest || timestamp === earliest) {
    const range = located.partitions.offsets(located.at);
    if (range.error !== null) fail(range.error);
    else {
      const offset = timestamp === latest ? range.highWatermark : range.startOffset;
      done({ ...nothing, offset, leaderEpoch: range.leaderEpoch });
    }
  } else if (timestamp < 0) {
    done({ ...nothing, error: errors.unsupportedVersion });
  } else {
    located.partitions.findTime(located.at, timestamp, (result) => {
      if (result.error !== null) fail(result.error);
      else if (result.found === null) done(nothing);
      else {
        const { offset, timestampMs, leaderEpoch } = result.found;
        done({ ...nothing, offset, timestamp: timestampMs, leaderEpoch });
      }
    });
  }
}
