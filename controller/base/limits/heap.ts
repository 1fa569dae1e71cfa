/** The room in this process's heap. V8 aborts a process whose heap is full, so work must stop well before that. */

import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { grouped } from "../words.ts";

/** V8's limit includes up to this much for new objects, where no lasting ones fit. */
const youngBytesMax = 192 << 20;
const { heap_size_limit: wholeBytes } = getHeapStatistics();
const limitBytes = wholeBytes - Math.min(youngBytesMax, wholeBytes / 2);

/** `null` until it is needed. */
let collect: (() => void) | null = null;

/** How to get more room. */
export const heapAdvice = `give Adrift more memory with NODE_OPTIONS=--max-old-space-size=${2 ** Math.ceil(Math.log2(wholeBytes / 2 ** 20))}`;

/** A share of the room that is free at its creation. */
export class HeapBudget {
  readonly #baseBytes = heldBytes(limitBytes / 8);
  readonly freeBytes = Math.max(0, limitBytes - this.#baseBytes);
  readonly #bytesMax: number;

  constructor(share: number) {
    this.#bytesMax = this.#baseBytes + share * this.freeBytes;
  }

  /** Tolerates some garbage, or each call near the limit would need a collection. */
  get isSpent(): boolean {
    const toleratedBytes = this.#bytesMax + this.freeBytes / 8;
    return usedBytes() > toleratedBytes && heldBytes(toleratedBytes) > this.#bytesMax;
  }
}

/** Whether the heap has room for so many more bytes. */
export function hasHeapFor(bytes: number): boolean {
  return heldBytes(limitBytes - bytes) + bytes <= limitBytes;
}

/** Like `HeapBudget.isSpent`, for the whole heap. */
export function isHeapNearlyFull(): boolean {
  return usedBytes() > 0.85 * limitBytes && heldBytes(0) > 0.7 * limitBytes;
}

/** Thrown by work that would fill the heap. */
export class HeapFull extends Error {
  constructor(subject: string) {
    super(
      `${subject} needs more than ${grouped(limitBytes / 2 ** 20)} MiB of memory. Use smaller data or fewer requests, or ${heapAdvice}.`,
    );
  }
}

/** Includes the garbage, unless the result would then exceed `exactAboveBytes`. */
function heldBytes(exactAboveBytes: number): number {
  if (usedBytes() > exactAboveBytes) {
    if (collect === null) setFlagsFromString("--expose-gc");
    collect ??= runInNewContext("gc");
    collect?.();
  }
  return usedBytes();
}

function usedBytes(): number {
  return getHeapStatistics().used_heap_size;
}
