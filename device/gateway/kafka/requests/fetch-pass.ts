/** One attempt to answer a Fetch: reads its partitions one after the other, within the limits of the response. */

import type { Topic } from "../../../machine/topics/index.ts";
import { readBatchHeader } from "../../../partitions/batch/index.ts";
import type { Batches, Offsets, Outcome, PartitionError } from "../../../partitions/index.ts";
import { errors, type RequestBody, type ResponseInput } from "../codec/index.ts";
import type { OpenRequest } from "../connections/index.ts";
import { limits } from "../limits.ts";
import { type Context, topicsOf } from "./context.ts";
import { topicIdOf } from "./ids.ts";
import { locate, partitionCodes } from "./partitions.ts";

type Request = OpenRequest<"fetch">;
type WantedTopic = RequestBody<"fetch">["topics"][number];
type Answer = ResponseInput<"fetch">["topics"][number]["partitions"][number];
type Wanted = WantedTopic["partitions"][number];

/** A partition to read from `offset`, which is the wanted one or lies behind batches without records. */
type Unread = { readonly topic: Topic | undefined; readonly wanted: Wanted; readonly offset: number };

const firstVersionWithIds = 13;

/** The topic that a Fetch names. */
export function topicOf(context: Context, { version }: Request, { name, topicId }: WantedTopic): Topic | undefined {
  const topics = topicsOf(context);
  return version < firstVersionWithIds ? topics.topicNamed(name) : topics.topic(topicIdOf(context, topicId));
}

/** A pass over the partitions of a request. */
export class FetchPass {
  /** Whether a read waits for the disk. */
  isWaiting = false;
  readonly #context: Context;
  readonly #request: Request;
  /** The partitions that are not read yet, the next one last. */
  readonly #unread: Unread[];
  readonly #answers = new Map<Wanted, Answer>();
  #bytes = 0;
  /** Whether waiting cannot improve the response: it has an error, or has reached a limit. */
  #isFinal = false;

  constructor(context: Context, request: Request) {
    this.#context = context;
    this.#request = request;
    const all = request.body.topics.flatMap((each) => {
      const topic = topicOf(context, request, each);
      return each.partitions.map((wanted) => ({ topic, wanted, offset: wanted.fetchOffset }));
    });
    // Begin anywhere: our limit is below the clients', so a busy first partition could keep the others from being read.
    const first = all.length > 1 ? context.host.random.between(0, all.length) : 0;
    this.#unread = [...all.slice(first), ...all.slice(0, first)].reverse();
  }

  /** Whether the response should be sent before the deadline. */
  get isEnough(): boolean {
    return this.#isFinal || this.#answers.size === 0 || this.#bytes >= this.#request.body.minBytes;
  }

  /** Reads until it must wait for the disk. Returns whether all partitions are read. */
  advance(): boolean {
    while (!this.isWaiting) {
      const next = this.#unread.pop();
      if (next === undefined) return true;
      this.#read(next);
    }
    return false;
  }

  response(): ResponseInput<"fetch"> {
    return {
      topics: this.#request.body.topics.map(({ name, topicId, partitions }) => {
        return { name, topicId, partitions: partitions.flatMap((wanted) => this.#answers.get(wanted) ?? []) };
      }),
    };
  }

  #read(unread: Unread): void {
    const { topic, wanted, offset } = unread;
    const found = locate(this.#context, topic, wanted.partition, wanted.currentLeaderEpoch);
    const range = found.error === null ? found.partitions.readable(found.at) : found;
    const leftBytes = Math.min(this.#request.body.maxBytes, limits.fetchBytes) - this.#bytes;
    const bytesMax = Math.max(0, Math.min(leftBytes, wanted.maxBytes));
    if (range.error !== null) {
      const isUnknownId = range.error === "unknownPartition" && !topic && this.#request.version >= firstVersionWithIds;
      this.#fail(wanted, isUnknownId ? errors.unknownTopicId : this.#codeOf(range.error));
    } else if (offset === range.highWatermark) {
      this.#answer(wanted, range, []);
    } else if (this.#bytes > 0 && bytesMax === 0) {
      this.#isFinal = true;
      this.#answer(wanted, range, []);
    } else if (found.error === null) {
      this.isWaiting = true;
      found.partitions.read(found.at, offset, bytesMax, (result) => this.#take(unread, bytesMax, result));
    }
  }

  #take(unread: Unread, bytesMax: number, result: Outcome<Batches>): void {
    const { wanted } = unread;
    this.isWaiting = false;
    if (result.error !== null) {
      this.#fail(wanted, this.#codeOf(result.error));
      return;
    }
    const bytes = result.batches.reduce((sum, { length }) => sum + length, 0);
    const last = result.batches.at(-1);
    const lastOffset = last === undefined ? null : (readBatchHeader(last)?.lastOffset ?? null);
    // Compaction leaves empty batches. If a response has no others, kafkajs never gets past them, and kafka-python throws.
    if (lastOffset !== null && result.batches.every((batch) => readBatchHeader(batch)?.recordCount === 0)) {
      this.#unread.push({ ...unread, offset: lastOffset + 1 });
      return;
    }
    this.#isFinal ||= bytes > bytesMax || (lastOffset !== null && lastOffset + 1 < result.highWatermark);
    // Only the response's first batch may exceed the limits. Without that, its consumer would never get past it.
    const fits = bytes <= bytesMax || this.#bytes === 0;
    // A batch that is left out counts too, so that one pass cannot read a large batch of every partition in vain.
    this.#bytes += bytes;
    this.#answer(wanted, result, fits ? result.batches : []);
  }

  #answer(wanted: Wanted, { highWatermark, startOffset }: Offsets, records: readonly Uint8Array[]): void {
    this.#answers.set(wanted, {
      partition: wanted.partition,
      error: errors.none,
      highWatermark,
      lastStableOffset: highWatermark,
      logStartOffset: startOffset,
      records,
    });
  }

  #fail(wanted: Wanted, error: number): void {
    const { partition } = wanted;
    this.#isFinal = true;
    this.#answers.set(wanted, { partition, error, highWatermark: -1, lastStableOffset: -1, records: [] });
  }

  /** Some consumers stop at a code that Kafka never sends in their version, but all retry after error 6. */
  #codeOf(error: PartitionError): number {
    const isUnexpected = error === "leaderNotAvailable" || (error === "storage" && this.#request.version < 6);
    return partitionCodes[isUnexpected ? "notLeader" : error];
  }
}
