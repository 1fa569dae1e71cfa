/** Stores the files that the nodes of a test run have written. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { messageOf } from "../../../device/errors.ts";
import type { Shell } from "../../base/shell.ts";
import type { WrittenFiles } from "../../tester/world/disk/node-directory.ts";

/** Writes `files/n0/…` in a run's folder. If that fails, prints the reason: the verdict must still be stored. */
export function storeWrittenFiles(
  runFolder: string,
  nodes: readonly WrittenFiles[],
  { err }: Pick<Shell, "err">,
): void {
  try {
    for (const { node, kept, omitted } of nodes) {
      const list = omitted.length === 0 ? [] : [{ path: "omitted.txt", bytes: `${omitted.join("\n")}\n` }];
      for (const { path, bytes } of [...kept, ...list]) {
        const file = join(runFolder, "files", node, path);
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, bytes);
      }
    }
  } catch (error) {
    err.write(`The nodes' files are not stored: ${messageOf(error)}\n`);
  }
}
