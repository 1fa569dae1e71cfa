/** Damages one file of a stopped server. */

import { closeSync, openSync, truncateSync, writeSync } from "node:fs";
import { relative } from "node:path";
import type { Random } from "../../../../device/random.ts";
import { newestFiles, readBytes } from "../../../base/file-system.ts";
import { count } from "../../../base/words.ts";

const cutBytesMax = 512;
const blockBytes = 1 << 20;
const zeros = Buffer.alloc(blockBytes);

/** Flips a bit, or cuts off up to 512 bytes. Returns what it has done, or `null` if the folder has no data. */
export function damageFile(folder: string, kind: "flipBit" | "loseFlush", random: Random): string | null {
  const files = newestFiles(folder)
    .map(({ path, stats }) => ({ path, bytes: usedBytes(path, stats.size) }))
    .filter(({ bytes }) => bytes > 0);
  // Each file is twice as likely as the next older one, since a log changes most often.
  const file = files.find(() => random.chance(1, 2)) ?? files[0];
  if (file === undefined) return null;
  const { path, bytes } = file;
  if (kind === "loseFlush") {
    const lost = 1 + random.between(0, Math.min(bytes, cutBytesMax));
    truncateSync(path, bytes - lost);
    return `cut the last ${count(lost, "byte")} off ${relative(folder, path)}`;
  }
  const at = random.between(0, bytes);
  const flipped = readBytes(path, at, 1).map((byte) => byte ^ (1 << random.between(0, 8)));
  const descriptor = openSync(path, "r+");
  writeSync(descriptor, flipped, 0, 1, at);
  closeSync(descriptor);
  return `flipped a bit in byte ${at} of ${relative(folder, path)}`;
}

/** The size without the zeros at the end, which servers reserve in advance. */
function usedBytes(path: string, size: number): number {
  for (let from = size - (size % blockBytes); from >= 0; from -= blockBytes) {
    const block = readBytes(path, from, Math.min(blockBytes, size - from));
    if (!block.equals(zeros.subarray(0, block.length))) return from + block.findLastIndex((byte) => byte !== 0) + 1;
  }
  return 0;
}
