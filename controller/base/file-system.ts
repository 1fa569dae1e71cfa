/** Small operations on files that Node lacks. */

import {
  closeSync,
  lstatSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  rmSync,
  type Stats,
  statSync,
} from "node:fs";
import { isAbsolute, join, relative, sep } from "node:path";
import { retryWhileBusySync } from "../../device/board/disk/while-busy.mjs";

/** The size limit for a file with a user's code. */
export const codeBytesMax = 16 << 20;

/** The result of `read`, or `other` if it throws. */
export function orElse<Value, Other>(read: () => Value, other: Other): Value | Other {
  try {
    return read();
  } catch {
    return other;
  }
}

/** Up to `length` bytes of a file. */
export function readBytes(path: string, from: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  const file = openSync(path, "r");
  try {
    return bytes.subarray(0, readSync(file, bytes, 0, length, from));
  } finally {
    closeSync(file);
  }
}

/** The names in a folder; none if it does not exist. */
export function namesIn(folder: string): readonly string[] {
  return statSync(folder, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(folder).sort() : [];
}

/** Resolves links, such as those in /dev/disk/by-id. Returns a path that cannot be resolved unchanged. */
export function realPath(path: string): string {
  return orElse(() => realpathSync(path), path);
}

/** Whether a path is a folder or lies in it. Follows no links. */
export function isWithin(path: string, folder: string): boolean {
  const way = relative(folder, path);
  return !isAbsolute(way) && way.split(sep)[0] !== "..";
}

/** Removes a file, or a folder with its content, if it exists. Retries while a virus scanner has it open. */
export function removePath(path: string): void {
  retryWhileBusySync(() => rmSync(path, { recursive: true, force: true }));
}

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
