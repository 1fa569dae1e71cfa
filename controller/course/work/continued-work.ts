/** Copies a learner's program into the folder of the lab that continues it. The earlier folder is only read. */

import { copyFileSync, lstatSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { retryWhileBusySync } from "../../../device/board/disk/while-busy.mjs";
import { replaceFile } from "../../base/whole-file.ts";
import { readText } from "./code-file.ts";

/** What Adrift, editors and package managers keep beside a program. */
const ignored =
  /^[.#]|~$|\.md$|^(?:answers\.yaml|command\.json|picture\.html|answer|runs|__pycache__|node_modules|target|venv)$/;

/**
 * Copies the program if `folder` has none, or an outdated copy that the learner has not changed. Returns whether it did.
 *
 * @param defaults The paths of files to copy if the earlier folder lacks them.
 */
export function followProgram(earlier: string, folder: string, defaults: readonly string[]): boolean {
  const record = join(folder, ".copied.txt");
  const [copied, original] = readText(record)?.split("\n") ?? [];
  const present = stampOf(earlier);
  if (namesIn(folder).length > 0 && (copied !== stampOf(folder) || original === present)) return false;
  for (const [name, path] of filesOf(earlier, defaults)) copyWhole(path, join(folder, name));
  replaceFile(record, `${stampOf(folder)}\n${present}\n`);
  return true;
}

/** The paths of a program's files, by their names within its folder. Links are left out. */
export function filesOf(folder: string, defaults: readonly string[]): ReadonlyMap<string, string> {
  const files = new Map(defaults.map((path) => [basename(path), path]));
  for (const name of namesIn(folder)) if (lstatSync(join(folder, name)).isFile()) files.set(name, join(folder, name));
  return files;
}

function namesIn(folder: string): readonly string[] {
  if (lstatSync(folder, { throwIfNoEntry: false }) === undefined) return [];
  const names = readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (ignored.test(entry.name)) return [];
    return entry.isDirectory() ? namesIn(join(folder, entry.name)).map((name) => join(entry.name, name)) : entry.name;
  });
  return names.sort();
}

function stampOf(folder: string): string {
  const stamps = namesIn(folder).map((name) => {
    const stats = lstatSync(join(folder, name), { throwIfNoEntry: false });
    return [name, stats?.size, stats?.mtimeMs];
  });
  return JSON.stringify(stamps);
}

/** Keeps the file's mode, since it may be a compiled program. */
function copyWhole(path: string, copy: string): void {
  const unfinished = `${copy}.${process.pid}~`;
  mkdirSync(dirname(copy), { recursive: true });
  rmSync(unfinished, { force: true });
  copyFileSync(path, unfinished);
  retryWhileBusySync(() => renameSync(unfinished, copy));
}
