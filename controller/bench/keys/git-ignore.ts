/** Keeps private files out of git. */

import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { errorCode } from "../../../device/errors.ts";
import { UserError } from "../../base/shell.ts";
import { createFile } from "../../base/whole-file.ts";

const privateFolders = ["keys/", "runs/", ".adrift/"];

/** Creates a `.gitignore` for the private folders, or adds them to the existing one. */
export function ignorePrivateFolders(folder: string): void {
  const path = join(folder, ".gitignore");
  const present = readOrNull(path);
  if (present === null) {
    createFile(path, `${privateFolders.join("\n")}\n`, 0o644);
    return;
  }
  const lines = new Set(present.split(/\r?\n/).map((line) => line.trim().replace(/^\//, "")));
  const missing = privateFolders.filter((name) => !lines.has(name));
  if (missing.length === 0) return;
  const joint = present === "" || present.endsWith("\n") ? "" : "\n";
  appendFileSync(path, `${joint}${missing.join("\n")}\n`);
}

function readOrNull(path: string): string | null {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    const code = errorCode(error);
    if (code === "ENOENT") return null;
    if (code === "EISDIR") throw new UserError(`${path}: this must be a file, but it is a folder. Remove it.`);
    throw error;
  }
}
