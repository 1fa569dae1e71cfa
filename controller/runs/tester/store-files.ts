/** Stores what the nodes of a test run have written: their files and their logs. */

import { statSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../../device/errors.ts";
import { readBytes } from "../../base/file-system.ts";
import type { Shell } from "../../base/shell.ts";
import { logsIn, readLogs } from "../../tester/run/node-logs.ts";
import type { WrittenFiles } from "../../tester/world/disk/node-directory.ts";
import type { RunFolder } from "../run-folder.ts";

/** Writes `files/n0/…` in a run's folder. If that fails, prints the reason: the verdict must still be stored. */
export function storeWrittenFiles(
  folder: RunFolder,
  nodes: readonly WrittenFiles[],
  { err }: Pick<Shell, "err">,
): void {
  try {
    for (const { node, kept, omitted } of nodes) {
      const list = omitted.length === 0 ? [] : [{ path: "omitted.txt", bytes: Buffer.from(`${omitted.join("\n")}\n`) }];
      for (const { path, bytes } of [...kept, ...list]) folder.addFile(join("files", node, path), bytes);
    }
  } catch (error) {
    err.write(`The nodes' files are not stored: ${messageOf(error)}\n`);
  }
}

/** Copies the logs from the test's temporary folder. If that fails, prints the reason. */
export function storeLogs(folder: RunFolder, logFolder: string, { err }: Pick<Shell, "err">): void {
  try {
    for (const [name, content] of readLogs(logFolder)) folder.addFile(name, content);
  } catch (error) {
    err.write(`The nodes' logs are not stored: ${messageOf(error)}\n`);
  }
}

/** Returns a function that copies the new lines of the logs, for the case that this process is killed. */
export function followLogs(folder: RunFolder, logFolder: string): () => void {
  const copiedBytes = new Map<string, number>();
  return () => {
    for (const name of logsIn(logFolder)) {
      const [path, start] = [join(logFolder, name), copiedBytes.get(name) ?? 0];
      const added = readBytes(path, start, Math.max(0, statSync(path).size - start));
      // The rest of a secret may follow.
      const lines = added.subarray(0, added.lastIndexOf("\n") + 1);
      if (lines.length > 0) folder.addFile(name, lines, start === 0 ? "w" : "a");
      copiedBytes.set(name, start + lines.length);
    }
  };
}
