import { expect, test } from "vitest";
import { defaultsForHeap, usableHeapBytes } from "./memory.ts";

const mebibytes = 2 ** 20;

test.each([
  ["a Raspberry Pi with 512 MB", 430, 259, "", 64],
  ["a large machine", 16_000, 4_144, "", 1_365],
  ["a small container on it", 256, 4_144, "", 34],
  ["a process with a small heap", 16_000, 148, "--max-old-space-size=900 --max_old_space_size=100", 24],
])("the default quota of %s follows from its memory", (_, memory, heapLimit, nodeOptions, megabytes) => {
  const limits = { memoryBytes: memory * mebibytes, heapLimitBytes: heapLimit * mebibytes, nodeOptions };
  expect(Math.floor(defaultsForHeap(usableHeapBytes(limits), 0).quotaBytes / 1e6)).toBe(megabytes);
});

test.each([100e6, 215e6, 4_000e6])("two states, the log of a transfer and the answers fit into %d bytes", (heap) => {
  const { quotaBytes, trailingBytesMax, answerBytesMax, raft } = defaultsForHeap(heap, 0);
  const logBytes = 2 * Math.max(raft.logBytesMax, trailingBytesMax) + raft.uncommittedBytesMax;
  expect(2 * quotaBytes + logBytes + answerBytesMax).toBeLessThan(heap - 30e6);
  expect(quotaBytes).toBeGreaterThan(heap / 5);
});

test.each([
  ["a board with 512 MB", 215, 128, 2],
  ["a board with 1 GB", 450, 128, 4],
  ["a large machine", 4_000, 128, 8],
  ["a large machine with a disk of 64 MB", 4_000, 8, 2],
])("%s takes a snapshot of a small state when the log has grown by what it has room for", (_, heap, disk, log) => {
  expect(Math.round(defaultsForHeap(heap * mebibytes, disk * mebibytes).snapshotAfterBytes / mebibytes)).toBe(log);
});
