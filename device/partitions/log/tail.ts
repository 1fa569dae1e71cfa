/** The newest batches of a log, in memory: all that are not durable yet, and some before them. */

import { countLeading } from "../../lists.ts";
import type { Batch } from "../batch/index.ts";

/** A batch in memory. `bytes` is a view of `frame`; `fromOffset` is the end of the log before it. */
export type Entry = Batch & { readonly frame: Uint8Array; readonly fromOffset: number };

/** The bytes in the tails of all logs, and the part of them that is not durable. */
export type Memory = { bytes: number; pendingBytes: number };

/** What the objects of an entry need besides its frame. */
const overheadBytes = 512;

/** The end of one log. */
export class Tail {
  /** Its part of `Memory.pendingBytes`. */
  pendingBytes = 0;
  readonly #memory: Memory;
  readonly #entries: Entry[] = [];
  /** The number of entries at the front that are durable. */
  #durableCount = 0;

  constructor(memory: Memory) {
    this.#memory = memory;
  }

  /** The lowest offset for which `read` is complete. */
  get fromOffset(): number {
    return this.#entries[0]?.fromOffset ?? Infinity;
  }

  push(entry: Entry): void {
    this.#entries.push(entry);
    this.#memory.bytes += costOf(entry);
    this.#addPending(costOf(entry));
  }

  /** The entries that end after `offset`. */
  after(offset: number): readonly Entry[] {
    return this.#entries.slice(this.#countBefore(offset));
  }

  /** See `Log.read`. */
  read(offset: number, boundOffset: number, bytesMax: number): readonly Uint8Array[] {
    const batches: Uint8Array[] = [];
    let leftBytes = bytesMax;
    for (let place = this.#countBefore(offset); ; place += 1) {
      const entry = this.#entries[place];
      if (entry === undefined || entry.header.lastOffset >= boundOffset) return batches;
      leftBytes -= entry.bytes.length;
      if (leftBytes < 0 && batches.length > 0) return batches;
      batches.push(entry.bytes);
    }
  }

  /** Allows `evict` to drop the entries below `offset`. */
  markDurable(offset: number): void {
    const count = Math.max(this.#durableCount, this.#countBefore(offset));
    this.#addPending(-costOfAll(this.#entries.slice(this.#durableCount, count)));
    this.#durableCount = count;
  }

  /** Drops the durable entries below `offset`; by default, the older half of them. */
  evict(offset?: number): void {
    const wanted = offset === undefined ? Math.ceil(this.#durableCount / 2) : this.#countBefore(offset);
    const dropped = this.#entries.splice(0, Math.min(wanted, this.#durableCount));
    this.#memory.bytes -= costOfAll(dropped);
    this.#durableCount -= dropped.length;
  }

  /** Drops the entries that end after `offset`. */
  truncate(offset: number): void {
    const count = this.#countBefore(offset);
    this.#addPending(-costOfAll(this.#entries.slice(Math.max(count, this.#durableCount))));
    this.#memory.bytes -= costOfAll(this.#entries.splice(count));
    this.#durableCount = Math.min(this.#durableCount, count);
  }

  #countBefore(offset: number): number {
    return countLeading(this.#entries, ({ header }) => header.lastOffset < offset);
  }

  #addPending(bytes: number): void {
    this.pendingBytes += bytes;
    this.#memory.pendingBytes += bytes;
  }
}

function costOf({ frame }: Entry): number {
  return frame.length + overheadBytes;
}

function costOfAll(entries: readonly Entry[]): number {
  return entries.reduce((sum, entry) => sum + costOf(entry), 0);
}
