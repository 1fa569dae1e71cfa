/** Keeps the reading of a learner's work within that learner's files. */

import { realpathSync } from "node:fs";
import { basename, dirname } from "node:path";
import { isWithin } from "../base/file-system.ts";

/** The folder for a learner's labs, inside the working directory. */
export const labsFolderName = "my-labs";

/** Whether an existing file, after all links, is in a lab's folder or in the `my-labs` around it. */
export function isOwnFile(path: string, labFolder: string): boolean {
  const folders = basename(dirname(labFolder)) === labsFolderName ? [labFolder, dirname(labFolder)] : [labFolder];
  return folders.some((folder) => isWithin(realpathSync.native(path), realpathSync.native(folder)));
}
