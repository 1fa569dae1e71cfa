/** Detects changes to a program in any language, whose files are unknown. */

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { errorCode } from "../../../device/errors.ts";

/** What editors, interpreters, package managers, Adrift and the program itself write beside it. */
const ignored = /^[.#]|~$|\.(?:json|log|tmp)$|^(?:__pycache__|node_modules|answer|runs)$/;

/** The folder is polled, so a large one is watched only in part. */
const entriesMax = 500;

/** A text that changes when a file in the folder or its subfolders is saved, added or removed. */
export function stampOf(folder: string): string {
  const paths = [folder];
  const stamps: string[] = [];
  // The list grows during the loop, so the files nearest to the folder come first.
  for (const path of paths) {
    try {
      const stats = statSync(path);
      if (!stats.isDirectory()) stamps.push(`${path} ${stats.size} ${stats.mtimeMs}`);
      const names = stats.isDirectory() ? readdirSync(path).filter((name) => !ignored.test(name)) : [];
      paths.push(...names.slice(0, entriesMax - paths.length).map((name) => join(path, name)));
    } catch (error) {
      // An editor or a compiler is replacing the file.
      if (!["ENOENT", "ENOTDIR", "ELOOP", "EACCES"].includes(errorCode(error))) throw error;
    }
  }
  return stamps.join("\n");
}
