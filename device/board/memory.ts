/** Finds out how much memory a board's process may use for its heap. */

import { totalmem } from "node:os";
import { getHeapStatistics } from "node:v8";

/** What limits the heap of a process. */
export type MemoryLimits = {
  /** The memory of the machine, or of the container if that has less. */
  readonly memoryBytes: number;
  /** V8's limit of the whole heap, including the space for new objects. */
  readonly heapLimitBytes: number;
  /** Node's options, those from `NODE_OPTIONS` first. */
  readonly nodeOptions: string;
};

/** The bytes that lasting objects may take: V8's limit for them, but at most half of the memory. */
export function usableHeapBytes({ memoryBytes, heapLimitBytes, nodeOptions }: MemoryLimits = limitsHere()): number {
  // V8 does not report this limit by itself. By default the space for new objects is a few per cent of the heap, but
  // it does not shrink with this option.
  const megabytes = Number([...nodeOptions.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1] ?? 0);
  const oldSpaceBytes = megabytes > 0 ? megabytes * 2 ** 20 : 0.95 * heapLimitBytes;
  return Math.floor(Math.min(oldSpaceBytes, memoryBytes / 2));
}

function limitsHere(): MemoryLimits {
  return {
    memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY),
    heapLimitBytes: getHeapStatistics().heap_size_limit,
    nodeOptions: [process.env["NODE_OPTIONS"] ?? "", ...process.execArgv].join(" "),
  };
}
