/**
 * Settings for V8's garbage collector.
 *
 * A board allocates much and keeps little. With V8's defaults, garbage grows to several times the size of the live
 * objects. Early collections need much less memory, but up to a third of a busy board's time. So they are only as early as
 * the board's memory demands.
 */

import { PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";

/** Only boards of 512 MB have less. One of 1 GB reports about 900 MB. */
const smallMemoryBytes = 800_000_000;

/** Each collection of new objects visits every page of the heap. From this size on, frequent ones would delay heartbeats. */
const largeHeapBytes = 100_000_000;

/** The garbage that may gather between two full collections, unless the board is small. It includes the bytes of messages. */
const garbageBytesMax = 32_000_000;

/** The space for new objects exists twice. By default, it grows to 64 MB under load. */
const newSpaceBytesMax = 16_000_000;

/** Small buffers are slices of a shared block, and each keeps its whole block alive. By default, a block has 64 KiB. */
const smallPoolBytes = 8_192;

/** Adapts the collector to the board's memory, and from then on to the size of its heap. */
export function adaptGarbageCollection(memoryBytes: number): void {
  const isSmall = memoryBytes < smallMemoryBytes;
  const garbageBytes = isSmall ? 0 : garbageBytesMax;
  let isLarge = false;

  function adapt(): void {
    const heapBytes = getHeapStatistics().used_heap_size;
    isLarge ||= heapBytes >= largeHeapBytes;
    setFlagsFromString(`--heap-growing-percent=${Math.max(20, Math.round((100 * garbageBytes) / heapBytes))}`);
    limitNewSpace();
  }

  // V8 reads its own limit for this space only at the start of the process, but this factor whenever the space is to grow.
  function limitNewSpace(): void {
    const mayGrow = isLarge || (!isSmall && newSpaceBytes() < newSpaceBytesMax);
    setFlagsFromString(`--semi-space-growth-factor=${mayGrow ? 2 : 1}`);
  }

  // On a busy machine the main thread would wait until helper threads get a core.
  setFlagsFromString("--no-parallel-scavenge");
  if (isSmall) Buffer.poolSize = smallPoolBytes;
  adapt();
  setInterval(adapt, 1_000).unref();
  // The space can double several times in a second.
  if (!isSmall) new PerformanceObserver(limitNewSpace).observe({ type: "gc" });
}

function newSpaceBytes(): number {
  const space = getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space");
  return space === undefined ? 0 : space.space_used_size + space.space_available_size;
}
