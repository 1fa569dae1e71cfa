/** Every batch that any leader of a partition has appended. Each replica's log must be a path in this tree. */

import type { Batch } from "../../../../device/partitions/batch/index.ts";

/** A batch in the tree. */
export type Appended = Batch & {
  readonly epoch: number;
  readonly endOffset: number;
  readonly atUs: number;
  /** The batch before it in its leader's log; `null` if there is none, or it was deleted before it could be identified. */
  readonly previous: Appended | null;
  /** The last batch of an earlier epoch in that log. */
  readonly earlier: Appended | null;
  /** Whether a high watermark has passed it. Reset when it is lost. */
  isCommitted: boolean;
  /** When that first happened; `null` before. */
  committedUs: number | null;
};

/** The range of a log. */
export type LogRange = { readonly startOffset: number; readonly endOffset: number; readonly lastEpoch: number };

/** The batches of one partition. */
export class BatchTree {
  /** By epoch and end offset. */
  readonly #batches = new Map<number, Map<number, Appended>>();

  add({ header, bytes }: Batch, previous: Appended | null, atUs: number): Appended {
    const epoch = header.leaderEpoch;
    const earlier = previous?.epoch === epoch ? previous.earlier : previous;
    const endOffset = header.lastOffset + 1;
    const batch = { header, bytes, epoch, endOffset, atUs, previous, earlier, isCommitted: false, committedUs: null };
    this.#batches.set(epoch, (this.#batches.get(epoch) ?? new Map<number, Appended>()).set(endOffset, batch));
    return batch;
  }

  find(epoch: number, endOffset: number): Appended | null {
    return this.#batches.get(epoch)?.get(endOffset) ?? null;
  }

  /** The last batch of a log; `null` if it is empty. */
  lastOf({ lastEpoch, endOffset }: LogRange): Appended | null {
    return this.find(lastEpoch, endOffset);
  }

  /** Whether a log has this batch, or has deleted its offsets. */
  isIn(log: LogRange, batch: Appended): boolean {
    return batch.endOffset <= log.startOffset || leadsTo(batch, this.lastOf(log));
  }
}

/** Whether the path to `last` contains `batch`. A leader never truncates, so each epoch is one straight line. */
export function leadsTo(batch: Appended, last: Appended | null): boolean {
  let at = last;
  while (at !== null && at.epoch > batch.epoch) at = at.earlier;
  return at?.epoch === batch.epoch && at.endOffset >= batch.endOffset;
}

/** The last batch on the path to `last` that ends at `offset` or before. */
export function lastUpTo(offset: number, last: Appended | null): Appended | null {
  let at = last;
  while (at !== null && at.endOffset > offset) at = at.previous;
  return at;
}

/** A batch in a message, by its first record. */
export function describeBatch({ header }: Batch): string {
  return `the record at offset ${header.baseOffset}`;
}
