/** Finds out how much memory a board's process may use for its heap, and divides it. */

import { totalmem } from "node:os";
import { getHeapStatistics } from "node:v8";
import { defaultReplicaOptions, type ReplicaOptions } from "../replica/options.ts";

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

/** The heap that a board needs for its code, its connections and the payloads on their way. */
const baseBytes = 32_000_000;

/** Fewer snapshots of a small state leave more time for clients and spare the disk, but a start must read this much log. */
const snapshotAfterBytesMax = 8 * 2 ** 20;

/**
 * The default settings for a board with a heap of this size, and `logRoomBytes` of its disk for the log. The state gets a third of
 * the heap, because it exists twice while a snapshot is received, or while it is overwritten during a snapshot. The log and the
 * stored answers share the last third. If uncommitted entries exceed their share, writes wait. If stored answers exceed theirs, the
 * leader rejects commands from sessions that hold more than 16 KiB.
 */
export function defaultsForHeap(heapBytes: number, logRoomBytes: number): ReplicaOptions {
  const { raft } = defaultReplicaOptions;
  const share = (parts: number): number => Math.floor(Math.max(heapBytes - baseBytes, baseBytes / 4) / parts);
  // The largest command must always fit.
  const uncommittedBytesMax = Math.min(raft.uncommittedBytesMax, Math.max(share(20), 2 * raft.entryBytesMax));
  return {
    ...defaultReplicaOptions,
    raft: { ...raft, uncommittedBytesMax, logBytesMax: Math.min(raft.logBytesMax, share(10)) },
    snapshotAfterBytes: Math.max(
      defaultReplicaOptions.snapshotAfterBytes,
      Math.min(snapshotAfterBytesMax, share(100), Math.floor(logRoomBytes / 8)),
    ),
    quotaBytes: share(3),
    answerBytesMax: share(20),
    replayBytesMax: share(3),
    trailingBytesMax: share(10),
  };
}

/** The memory of the machine, or of the container if that has less. */
export function memoryBytesHere(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}

function limitsHere(): MemoryLimits {
  return {
    memoryBytes: memoryBytesHere(),
    heapLimitBytes: getHeapStatistics().heap_size_limit,
    nodeOptions: [process.env["NODE_OPTIONS"] ?? "", ...process.execArgv].join(" "),
  };
}
