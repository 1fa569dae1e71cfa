/** A producer's work on one partition: batches, sequence numbers and retries. */

import { errors, type ResponseBody } from "../../../../device/gateway/kafka/codec/index.ts";
import { type NewRecord, writeBatch } from "../../../../device/partitions/batch/index.ts";
import { encodeUtf8 } from "../../../../device/utf8.ts";
import { type EndSend, type LogRecorder, logOf } from "../log-recorder.ts";
import { Connection } from "./connection.ts";
import { type Context, pauseUs, Timer } from "./context.ts";
import type { Leader, Metadata } from "./metadata.ts";

type Send = { readonly record: NewRecord; readonly deadlineUs: number; readonly end: EndSend };

type Batch = {
  readonly sends: readonly Send[];
  readonly bytes: Uint8Array;
  readonly deadlineUs: number;
  /** The attempts that no board has refused for certain. With one of those, the batch may be in the log. */
  possibleWrites: number;
};

/** A leader remembers only so many batches of a producer. */
const inFlightMax = 5;
const produceTimeoutMs = 1_000;

/** Only these show that nothing was written. A leader that resigns sends NOT_LEADER_OR_FOLLOWER also for appended batches. */
const refusals: ReadonlySet<number> = new Set([
  errors.unknownTopicOrPartition,
  errors.notEnoughReplicas,
  errors.outOfOrderSequenceNumber,
]);

/** Sends records in their order, and repeats each until it is acknowledged or its time is up. */
export class Sender {
  readonly #context: Context;
  readonly #metadata: Metadata;
  readonly #recorder: LogRecorder;
  readonly #partition: number;
  readonly #connection: Connection;
  readonly #tick: Timer;
  /** The records that are in no batch yet. */
  #waiting: Send[] = [];
  /** The batches without an outcome, oldest first. The connection's open requests are the first of them. */
  readonly #batches: Batch[] = [];
  /** Whether the latest response was a success. Otherwise only one batch is in flight, so that no later one overtakes it. */
  #isFlowing = false;
  #pausedUntilUs = 0;
  #producerEpoch = 0;
  #nextSequence = 0;
  /** Set by the first call of `confirm`, and never reset: all further records need `acks=all`. */
  #isConfirming = false;

  constructor(context: Context, metadata: Metadata, recorder: LogRecorder, partition: number) {
    this.#context = context;
    this.#metadata = metadata;
    this.#recorder = recorder;
    this.#partition = partition;
    this.#connection = new Connection(context);
    this.#tick = new Timer(context);
  }

  get isIdle(): boolean {
    return this.#waiting.length + this.#batches.length === 0;
  }

  /**
   * `done` receives the record's offset, or `null` if it was not acknowledged. The history identifies records by their
   * values, so it has no tombstones.
   */
  send(key: string | null, value: string | null, done?: (offset: number | null) => void): void {
    const { place, workload, topic } = this.#context;
    const recordEnd = value === null ? null : this.#recorder.send(logOf(topic, this.#partition), value);
    // Pure clients have no calendar.
    const timestamp = workload.settings.variety?.timestampMs ?? -1;
    const bytesOf = (text: string | null) => (text === null ? null : encodeUtf8(text));
    const record = { timestamp, key: bytesOf(key), value: bytesOf(value) };
    const end: EndSend = (outcome) => {
      recordEnd?.(outcome);
      done?.(outcome.type === "ok" ? outcome.offset : null);
    };
    this.#waiting.push({ record, deadlineUs: place.queue.nowUs + workload.timeoutUs, end });
    this.#pump();
  }

  /** Makes the further batches wait for all replicas. Every earlier record of the log is then below the high watermark. */
  confirm(): void {
    this.#isConfirming = true;
  }

  #pump(): void {
    const { nowUs } = this.#context.place.queue;
    if ((this.#batches[0]?.deadlineUs ?? Number.POSITIVE_INFINITY) <= nowUs) this.#giveUp();
    while ((this.#waiting[0]?.deadlineUs ?? Number.POSITIVE_INFINITY) <= nowUs) {
      this.#waiting.shift()?.end({ type: "fail" });
    }
    const leader = this.#metadata.leaderOf(this.#partition);
    if (leader !== undefined && nowUs >= this.#pausedUntilUs) {
      if (leader.board !== this.#connection.board) this.#interrupt();
      while (this.#connection.openRequests < (this.#isFlowing ? inFlightMax : 1)) {
        const batch = this.#batches[this.#connection.openRequests] ?? this.#newBatch();
        if (batch === null) break;
        this.#produce(batch, leader);
      }
    }
    if (this.isIdle) this.#tick.cancel();
    else this.#tick.set(pauseUs, () => this.#pump());
  }

  #newBatch(): Batch | null {
    const sends = this.#waiting;
    const [first] = sends;
    if (first === undefined) return null;
    const { acks, idempotent } = this.#context.workload.settings;
    const { producerId } = this.#metadata;
    const stamp = { producerId, producerEpoch: this.#producerEpoch, firstSequence: this.#nextSequence };
    const records = sends.map(({ record }) => record);
    const bytes = writeBatch(records, idempotent && acks === "all" ? stamp : undefined);
    const batch = { sends, bytes, deadlineUs: first.deadlineUs, possibleWrites: 0 };
    this.#waiting = [];
    this.#nextSequence += sends.length;
    this.#batches.push(batch);
    return batch;
  }

  #produce(batch: Batch, leader: Leader): void {
    const { workload, topic: name } = this.#context;
    const acks = this.#isConfirming || workload.settings.acks === "all" ? -1 : workload.settings.acks;
    const topics = [{ name, partitions: [{ partition: this.#partition, records: batch.bytes }] }];
    const request = { acks, timeoutMs: produceTimeoutMs, topics };
    batch.possibleWrites += 1;
    if (acks === 0) {
      this.#connection.send(leader.board, "produce", request);
      this.#abandonBatches();
      return;
    }
    this.#connection.ask({ board: leader.board, parkedMs: produceTimeoutMs }, "produce", request, (response) => {
      this.#answered(batch, leader, response);
      this.#pump();
    });
  }

  #answered(batch: Batch, { board, epoch }: Leader, response: ResponseBody<"produce"> | null): void {
    const { error = errors.requestTimedOut, baseOffset = -1 } = response?.topics[0]?.partitions[0] ?? {};
    if (error === errors.none) {
      this.#batches.shift();
      this.#isFlowing = true;
      for (const [at, { end }] of batch.sends.entries()) end({ type: "ok", offset: baseOffset + at, board, epoch });
      return;
    }
    if (refusals.has(error)) batch.possibleWrites -= 1;
    this.#pausedUntilUs = this.#context.place.queue.nowUs + pauseUs;
    if (error === errors.outOfOrderSequenceNumber) this.#giveUp();
    else this.#interrupt();
  }

  /** Ends all batches. Their sequence numbers may leave a gap, so the producer begins a new epoch (KIP-360). */
  #giveUp(): void {
    this.#interrupt();
    this.#producerEpoch += 1;
    this.#nextSequence = 0;
    this.#abandonBatches();
  }

  #abandonBatches(): void {
    for (const { sends, possibleWrites } of this.#batches.splice(0)) {
      for (const { end } of sends) end({ type: possibleWrites > 0 ? "info" : "fail" });
    }
  }

  /** Drops the open requests, so that all batches are sent again. */
  #interrupt(): void {
    this.#connection.close();
    this.#isFlowing = false;
  }
}
