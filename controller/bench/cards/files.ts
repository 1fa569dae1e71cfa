/** Lists the files of a folder. */

import { lstatSync, readdirSync, type Stats } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../base/file-system.ts";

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
