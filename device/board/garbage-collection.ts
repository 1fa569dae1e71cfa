/**
 * Settings for V8's garbage collector.
 *
 * A board allocates much and keeps little. With V8's defaults, garbage grows to several times the size of the live
 * objects. With early collections, a board under load needs much less memory, for a small share of its time.
 *
 * But each collection of new objects also visits every page of the heap, so with a large state frequent
 * collections would take most of the board's time and delay its heartbeats.
 */

import { getHeapStatistics, setFlagsFromString } from "node:v8";

/** Above this heap size, the space for new objects may grow from 1 to 16 MB. */
const largeHeapBytes = 100_000_000;

/** Collects garbage early while the heap is small, and seldom once it is large. */
export function adaptGarbageCollection(): void {
  setFlagsFromString("--heap-growing-percent=20");
  setFlagsFromString("--semi-space-growth-factor=1");
  // On a busy machine the main thread would wait until helper threads get a core.
  setFlagsFromString("--no-parallel-scavenge");
  const timer = setInterval(() => {
    if (getHeapStatistics().used_heap_size < largeHeapBytes) return;
    setFlagsFromString("--semi-space-growth-factor=2");
    clearInterval(timer);
  }, 1_000).unref();
}
