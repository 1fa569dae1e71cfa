/** Keeps the latest download of Node for each platform, so that a rack's cards need only one. */

import { globSync, mkdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { messageOf } from "../../../../device/errors.ts";
import { printable } from "../../../../device/printable.ts";
import { orElse } from "../../../base/file-system.ts";
import { leaveToOwner, replaceFile } from "../../../base/whole-file.ts";

/** The kept archive whose name has this ending, such as `-linux-arm64.tar.gz`; `null` if none can be read. It is not verified. */
export function readCached(ending: string): { readonly path: string; readonly content: Uint8Array } | null {
  const [path] = pathsIn(cacheFolder(), `*${ending}`);
  return path === undefined ? null : orElse(() => ({ path, content: readFileSync(path) }), null);
}

/** Keeps an archive in place of the one with the same ending. A failure is only logged, because the caller has the content. */
export function keepCached(name: string, ending: string, content: Uint8Array, log: (line: string) => void): void {
  const folder = cacheFolder();
  const path = join(folder, name);
  try {
    for (const former of pathsIn(folder, `*${ending}`)) rmSync(former, { force: true });
    const created = mkdirSync(folder, { recursive: true });
    replaceFile(path, content);
    // On macOS, sudo keeps the user's HOME.
    if (statSync(homedir()).uid !== 0) {
      leaveToOwner(homedir(), created === undefined ? [path] : [created, ...pathsIn(created, "**/*")]);
    }
  } catch (error) {
    log(printable(`The download cannot be kept in ${folder} (${messageOf(error)}). The next command repeats it.`));
  }
}

function pathsIn(folder: string, pattern: string): readonly string[] {
  return globSync(pattern, { cwd: folder }).map((each) => join(folder, each));
}

function cacheFolder(): string {
  return join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "adrift", "node");
}
