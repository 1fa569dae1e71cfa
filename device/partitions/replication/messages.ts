/** The two messages between boards. Their parts are tuples, since a fetch may have a thousand. */

import { isCount, isList, isObject, type Json } from "../../json.ts";
import { type TopicId, topicsLimits } from "../../machine/topics/index.ts";

/**
 * A follower's state in all partitions that one board leads. The leader answers each round once, when it has news.
 * Until then, further fetches of that round replace the first.
 */
export type Fetch = {
  /** The round. */
  readonly fetch: number;
  /** The follower's board epoch. */
  readonly epoch: number;
  /** Whether the follower has waited long. If the round was answered, an empty response then reveals the loss. */
  readonly isOverdue: boolean;
  readonly parts: readonly FetchPart[];
  /** Present if the follower's disk would take no records as a leader's. */
  readonly isFull?: true;
};

/** `lastEpoch` is -1 for an empty log, `startOffset` for one that may lack its start. `isReady` is 0 while the log accepts no batches. */
export type FetchPart = readonly [
  topic: TopicId,
  partition: number,
  leaderEpoch: number,
  endOffset: number,
  lastEpoch: number,
  safeOffset: number,
  highWatermark: number,
  startOffset: number,
  isReady: number,
];

/** The response to a round. The message's body has the batches of the parts, in their order. */
export type Fetched = {
  /** The round. */
  readonly fetched: number;
  /** The follower's board epoch. */
  readonly epoch: number;
  readonly parts: readonly FetchedPart[];
  readonly diverged: readonly DivergedPart[];
};

/** `fetchOffset` is the end of the follower's log that the batches continue. */
export type FetchedPart = readonly [
  topic: TopicId,
  partition: number,
  leaderEpoch: number,
  fetchOffset: number,
  highWatermark: number,
  startOffset: number,
  sizeBytes: number,
];

/** The logs differ. `epoch` is the leader's latest one up to the follower's last, and ends at `endOffset`. */
export type DivergedPart = readonly [
  topic: TopicId,
  partition: number,
  leaderEpoch: number,
  fetchOffset: number,
  epoch: number,
  endOffset: number,
];

/** Checks a received header; `null` if it is neither message. */
export function parseHeader(header: Json): Fetch | Fetched | null {
  if (!isObject(header)) return null;
  const { fetch, fetched, epoch, isOverdue, isFull, parts, diverged } = header;
  if (!isCount(epoch)) return null;
  if (isCount(fetch) && typeof isOverdue === "boolean" && areTuples<FetchPart>(parts, 9))
    return { fetch, epoch, isOverdue, parts, ...(isFull === true && { isFull }) };
  if (isCount(fetched) && areTuples<FetchedPart>(parts, 7) && areTuples<DivergedPart>(diverged, 6))
    return { fetched, epoch, parts, diverged };
  return null;
}

function areTuples<Tuple extends readonly number[]>(
  value: Json | undefined,
  length: Tuple["length"],
): value is readonly Tuple[] {
  const isTuple = (part: Json): boolean =>
    isList(part) && part.length === length && part.every((field) => field === -1 || isCount(field));
  return isList(value) && value.length <= topicsLimits.partitions && value.every(isTuple);
}
