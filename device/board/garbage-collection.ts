/**
 * Settings for V8's garbage collector.
 *
 * A board allocates much and keeps little. With V8's defaults, garbage grows to several times the size of the live
 * objects. Early collections need much less memory, but up to a third of a busy board's time. So they are only as early as
 * the board's memory demands.
 */

import { getHeapStatistics, setFlagsFromString } from "node:v8";

/** Only boards of 512 MB have less. One of 1 GB reports about 900 MB. */
const smallMemoryBytes = 800_000_000;

/** Each collection of new objects visits every page of the heap. From this size on, frequent ones would delay heartbeats. */
const largeHeapBytes = 100_000_000;

/** The garbage that may gather between two full collections, unless the board is small. It includes the bytes of messages. */
const garbageBytesMax = 32_000_000;

/** Adapts the collector to the board's memory, and from then on to the size of its heap. */
export function adaptGarbageCollection(memoryBytes: number): void {
  const isSmall = memoryBytes < smallMemoryBytes;
  const garbageBytes = isSmall ? 0 : garbageBytesMax;
  let isLarge = false;

  function adapt(): void {
    const heapBytes = getHeapStatistics().used_heap_size;
    isLarge ||= heapBytes >= largeHeapBytes;
    setFlagsFromString(`--heap-growing-percent=${Math.max(20, Math.round((100 * garbageBytes) / heapBytes))}`);
    // With 2, the space for new objects grows under load: with 4 GB of memory, from 1 to 16 MB on Node 20, and to 64 MB on Node 24.
    setFlagsFromString(`--semi-space-growth-factor=${isSmall && !isLarge ? 1 : 2}`);
  }

  // On a busy machine the main thread would wait until helper threads get a core.
  setFlagsFromString("--no-parallel-scavenge");
  adapt();
  setInterval(adapt, 1_000).unref();
}
