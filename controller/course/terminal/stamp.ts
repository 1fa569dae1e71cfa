/** Detects changes to a program in any language, whose files are unknown. */

import { readdirSync, type Stats, statSync } from "node:fs";
import { join } from "node:path";
import { errorCode } from "../../../device/errors.ts";

type WatchedFile = { readonly path: string; readonly stats: Stats };

/** What editors, interpreters, package managers, Adrift and the program itself write beside it. */
const ignored = /^[.#]|~$|\.(?:json|log|tmp)$|^(?:__pycache__|node_modules|answer|runs)$/;

/** The folder is polled, so a large one is watched only in part. */
const entriesMax = 500;

/** A text that changes when a file in the folder or its subfolders is saved, added or removed. */
export function stampOf(folder: string): string {
  return watchedFilesIn(folder)
    .map(({ path, stats }) => `${path} ${stats.size} ${stats.mtimeMs}`)
    .join("\n");
}

/** The files that may belong to the program, those nearest to the folder first. */
export function watchedFilesIn(folder: string): readonly WatchedFile[] {
  const paths = [folder];
  const files: WatchedFile[] = [];
  // The list grows during the loop.
  for (const path of paths) {
    try {
      const stats = statSync(path);
      if (!stats.isDirectory()) files.push({ path, stats });
      const names = stats.isDirectory() ? readdirSync(path).filter((name) => !ignored.test(name)) : [];
      paths.push(...names.slice(0, entriesMax - paths.length).map((name) => join(path, name)));
    } catch (error) {
      // An editor or a compiler is replacing the file.
      if (!["ENOENT", "ENOTDIR", "ELOOP", "EACCES"].includes(errorCode(error))) throw error;
    }
  }
  return files;
}
