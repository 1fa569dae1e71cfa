/** The last batches of each idempotent producer, as they follow from a log. */

import { type BatchHeader, sequenceAfter } from "../batch/index.ts";
import type { SequenceCheck } from "./log.ts";

/** A log remembers at most this many producers: those that wrote last. */
export const producersMax = 1_000;

/** Clients have at most this many requests in flight. */
const batchesMax = 5;
const idleMsMax = 86_400_000;

/** What a log remembers of a producer's batch. */
export type ProducerBatch = Pick<
  BatchHeader,
  "producerId" | "producerEpoch" | "firstSequence" | "lastSequence" | "baseOffset" | "lastOffset" | "maxTimestamp"
>;

/** `batches` are of one epoch, oldest first. `idleSinceMs` is set by the first `expire` after the last of them. */
type Producer = { readonly batches: readonly ProducerBatch[]; idleSinceMs: number | null };

/** The producers at one offset of a log. */
export class Producers {
  /** By id, in the order of their last batches. */
  readonly #producers = new Map<number, Producer>();
  /** Whether these are certainly all that have ever written to the log. Never set again once one is dropped. */
  isComplete: boolean;

  constructor(batches: readonly ProducerBatch[] = [], isComplete = false) {
    for (const batch of batches) this.add(batch);
    this.isComplete = isComplete && this.#producers.size < producersMax;
  }

  /** The batches from which the constructor builds the same state. */
  batches(): readonly ProducerBatch[] {
    return [...this.#producers.values()].flatMap(({ batches }) => batches);
  }

  /** Records an appended batch. It checks no sequence, since compaction leaves gaps. */
  add(batch: ProducerBatch): void {
    if (batch.producerId < 0) return;
    const before = this.#batchesOf(batch);
    const kept = before[0]?.producerEpoch === batch.producerEpoch ? before.slice(1 - batchesMax) : [];
    this.#producers.delete(batch.producerId);
    this.#producers.set(batch.producerId, { batches: [...kept, batch], idleSinceMs: null });
    if (this.#producers.size <= producersMax) return;
    const [oldest = -1] = this.#producers.keys();
    this.#drop(oldest);
  }

  /** See `Log.checkSequence`. */
  check(batch: ProducerBatch, isFromZero: boolean): SequenceCheck {
    const batches = this.#batchesOf(batch);
    const last = batches.at(-1);
    const wouldOvertake = isFromZero && this.isComplete && batch.firstSequence > 0;
    if (last === undefined) return { kind: wouldOvertake ? "out-of-order" : "next" };
    if (batch.producerEpoch < last.producerEpoch) return { kind: "old-epoch" };
    if (batch.producerEpoch > last.producerEpoch) return { kind: batch.firstSequence === 0 ? "next" : "out-of-order" };
    const same = batches.find(
      ({ firstSequence, lastSequence }) => firstSequence === batch.firstSequence && lastSequence === batch.lastSequence,
    );
    if (same !== undefined) {
      const { baseOffset, lastOffset, maxTimestamp } = same;
      return { kind: "duplicate", baseOffset, endOffset: lastOffset + 1, maxTimestamp };
    }
    return { kind: batch.firstSequence === sequenceAfter(last.lastSequence, 1) ? "next" : "out-of-order" };
  }

  /** Whether a stored batch is part of this state. */
  has(batch: ProducerBatch): boolean {
    return this.#batchesOf(batch).some(({ baseOffset }) => baseOffset === batch.baseOffset);
  }

  /**
   * Drops producers after a day without writes, and all but the last `countMax`. It ignores the times of records, which
   * producers choose freely.
   */
  expire(nowMs: number, countMax: number): void {
    for (const [id, producer] of this.#producers) {
      producer.idleSinceMs ??= nowMs;
      if (nowMs - producer.idleSinceMs >= idleMsMax || this.#producers.size > countMax) this.#drop(id);
    }
  }

  #drop(id: number): void {
    this.#producers.delete(id);
    this.isComplete = false;
  }

  #batchesOf({ producerId }: ProducerBatch): readonly ProducerBatch[] {
    return this.#producers.get(producerId)?.batches ?? [];
  }
}
