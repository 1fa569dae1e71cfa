/** Reads the files of a stopped process, and leaves half-written ends in them. */

import { appendFileSync, lstatSync, readdirSync, type Stats } from "node:fs";
import { join } from "node:path";
import type { Random } from "../../../device/random.ts";
import { orElse, readBytes } from "../../base/file-system.ts";

/** A file, folder or link. */
export type FolderEntry = { readonly path: string; readonly stats: Stats };

/** A folder and everything in it. Follows no links, and skips what disappears meanwhile. */
export function* entriesIn(path: string): Generator<FolderEntry> {
  const stats = orElse(() => lstatSync(path), null);
  if (stats !== null) yield { path, stats };
  if (stats?.isDirectory() !== true) return;
  for (const name of orElse(() => readdirSync(path), [])) yield* entriesIn(join(path, name));
}

/** The files that are not empty, the most recently changed one first. */
export function newestFiles(folder: string): readonly FolderEntry[] {
  return [...entriesIn(folder)]
    .filter(({ stats }) => stats.isFile() && stats.size > 0)
    .sort((one, other) => other.stats.mtimeMs - one.stats.mtimeMs);
}

/** The last bytes of a file, before a power cut. */
export type FileEnd = FolderEntry & { readonly bytes: Buffer };

const endBytesMax = 65_536;
const endsMax = 32;
/** More would give back whole records, whose loss a run must show. */
const tornBytesMax = 128;

/** Reads the ends of the newest files. */
export function readEnds(folder: string): readonly FileEnd[] {
  return newestFiles(folder)
    .slice(0, endsMax)
    .map((file) => ({ ...file, bytes: readBytes(file.path, Math.max(0, file.stats.size - endBytesMax), endBytesMax) }));
}

/**
 * Gives most files the beginning of what they have lost at their ends, as a disk does that loses its power in the middle of a
 * write. A record that lacks only its last bytes is the hardest to recognize.
 */
export function tearEnds(folder: string, ends: readonly FileEnd[], random: Random): void {
  for (const { path, stats } of newestFiles(folder)) {
    const end = ends.find((each) => each.path === path && each.stats.ino === stats.ino);
    const lostBytes = (end?.stats.size ?? 0) - stats.size;
    if (end === undefined || lostBytes <= 0 || lostBytes >= end.bytes.length || random.chance(1, 4)) continue;
    const kept = end.bytes.subarray(0, -lostBytes);
    // Otherwise the file has not only grown.
    if (!kept.equals(readBytes(path, stats.size - kept.length, kept.length))) continue;
    const written = Math.min(lostBytes, tornBytesMax);
    const length = written - 1 - random.between(0, random.chance(3, 4) ? Math.min(4, written) : written);
    // A full disk keeps nothing.
    orElse(() => appendFileSync(path, end.bytes.subarray(kept.length, kept.length + length)), undefined);
  }
}
