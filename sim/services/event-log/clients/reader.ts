/** Reads one partition from its leader, for a member of the group or for the final read. */

import { errors } from "../../../../device/gateway/kafka/codec/index.ts";
import { batchesIn, hasValidChecksum, readRecords } from "../../../../device/partitions/batch/index.ts";
import { decodeUtf8 } from "../../../../device/utf8.ts";
import { type LogRecorder, logOf, type Membership, type Polled } from "../log-recorder.ts";
import { Connection } from "./connection.ts";
import { type Context, pauseUs, Timer } from "./context.ts";
import type { Leader, Metadata } from "./metadata.ts";

/** Where a reader begins, and for whom it reads. */
export type Reading = {
  readonly partition: number;
  readonly offset: number;
  /** The epoch of a leader whose high watermark had reached `offset`, or -1. */
  readonly leaderEpoch: number;
  readonly membership?: Membership;
  /** Called after each successful fetch. */
  readonly onFetched?: () => void;
};

const maxWaitMs = 500;
const maxBytes = 1_048_576;
/** What ListOffsets takes instead of a time. */
const latest = -1;
const earliest = -2;

/** Fetches without a pause, and records what it receives. */
export class Reader {
  readonly partition: number;
  /** The offset after the last record that was read. */
  position: number;
  /** As in `Reading`, for `position`. An earlier leader may have a shorter log, which must not cause a reset. */
  leaderEpoch: number;
  /** The start of the log in the latest response that had it. */
  startOffset = 0;
  /** Whether the latest fetch has reached the high watermark. */
  isAtEnd = false;
  /** Above `position` if compaction has removed the last records of a batch. */
  fetchOffset: number;
  readonly #context: Context;
  readonly #metadata: Metadata;
  readonly #recorder: LogRecorder;
  readonly #reading: Reading;
  readonly #connection: Connection;
  readonly #retry: Timer;
  /** Whether the position was reset since the last recorded poll. */
  #isReset = false;

  constructor(context: Context, metadata: Metadata, recorder: LogRecorder, reading: Reading) {
    this.partition = reading.partition;
    this.position = reading.offset;
    this.fetchOffset = reading.offset;
    this.leaderEpoch = reading.leaderEpoch;
    this.#context = context;
    this.#metadata = metadata;
    this.#recorder = recorder;
    this.#reading = reading;
    this.#connection = new Connection(context);
    this.#retry = new Timer(context);
  }

  start(): void {
    const { partition, fetchOffset } = this;
    const leader = this.#metadata.leaderOf(partition);
    if (leader === undefined || leader.epoch < this.leaderEpoch) {
      this.#pause();
      return;
    }
    const partitions = [{ partition, currentLeaderEpoch: leader.epoch, fetchOffset, maxBytes }];
    const topics = [{ name: this.#context.topic, topicId: this.#metadata.topicId, partitions }];
    const request = { maxWaitMs, minBytes: 1, maxBytes, topics };
    this.#connection.ask({ board: leader.board, parkedMs: maxWaitMs }, "fetch", request, (response) => {
      const answer = response?.topics[0]?.partitions[0];
      if (answer?.error === errors.offsetOutOfRange) return this.#reset(leader);
      if (answer?.error !== errors.none) return this.#pause();
      this.#take(answer.records, leader);
      this.startOffset = Math.max(this.startOffset, answer.logStartOffset);
      this.isAtEnd = this.fetchOffset >= answer.highWatermark;
      this.start();
      this.#reading.onFetched?.();
    });
  }

  stop(): void {
    this.#retry.cancel();
    this.#connection.close();
    this.isAtEnd = false;
  }

  #take(bytes: Uint8Array, leader: Leader): void {
    const polled: Polled[] = [];
    for (const batch of batchesIn(bytes)) {
      const records = hasValidChecksum(batch.bytes) ? readRecords(batch, {}) : "damaged";
      // No producer has sent this value, so the checker reports it.
      if (typeof records === "string") polled.push([this.fetchOffset, `unreadable batch: ${records}`]);
      else {
        for (const { offset, value } of records)
          if (offset >= this.fetchOffset && value !== null) polled.push([offset, decodeUtf8(value)]);
      }
      this.fetchOffset = Math.max(this.fetchOffset, batch.header.lastOffset + 1);
    }
    this.leaderEpoch = leader.epoch;
    const last = polled.at(-1);
    if (last === undefined) return;
    const { membership } = this.#reading;
    const start = { from: this.position, ...(this.#isReset && { reset: true as const }) };
    const poll = membership === undefined ? start : { ...start, ...membership };
    this.#recorder.polled(logOf(this.#context.topic, this.partition), poll, polled, leader.board);
    this.position = last[0] + 1;
    this.#isReset = false;
  }

  /** Moves to the nearest offset that the log has: its start after a deletion, its end after a loss. */
  #reset(leader: Leader): void {
    this.#listOffset(leader, earliest, (start) =>
      this.#listOffset(leader, latest, (end) => {
        const offset = Math.max(start, Math.min(this.fetchOffset, end));
        this.startOffset = start;
        if (offset === this.fetchOffset) return this.#pause();
        this.position = offset;
        this.fetchOffset = offset;
        this.#isReset = true;
        this.start();
      }),
    );
  }

  #listOffset({ board, epoch }: Leader, timestamp: number, done: (offset: number) => void): void {
    const partitions = [{ partition: this.partition, currentLeaderEpoch: epoch, timestamp }];
    const topics = [{ name: this.#context.topic, partitions }];
    this.#connection.ask({ board }, "listOffsets", { topics }, (response) => {
      const answer = response?.topics[0]?.partitions[0];
      if (answer?.error === errors.none) done(answer.offset);
      else this.#pause();
    });
  }

  #pause(): void {
    this.isAtEnd = false;
    this.#retry.set(pauseUs, () => this.start());
  }
}
