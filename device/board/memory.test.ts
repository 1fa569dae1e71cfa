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
  expect(Math.floor(defaultsForHeap(usableHeapBytes(limits)).quotaBytes / 1e6)).toBe(megabytes);
});

test.each([100e6, 215e6, 4_000e6])("two states, the log of a transfer and the answers fit into %d bytes", (heap) => {
  const { quotaBytes, trailingBytesMax, answerBytesMax, raft } = defaultsForHeap(heap);
  const logBytes = 2 * Math.max(raft.logBytesMax, trailingBytesMax) + raft.uncommittedBytesMax;
  expect(2 * quotaBytes + logBytes + answerBytesMax).toBeLessThan(heap - 30e6);
  expect(quotaBytes).toBeGreaterThan(heap / 5);
});
