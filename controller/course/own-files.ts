/** Keeps the reading of a learner's work within that learner's files. */

import { realpathSync } from "node:fs";
import { basename, dirname, isAbsolute, relative, sep } from "node:path";

/** The folder for a learner's labs, inside the working directory. */
export const labsFolderName = "my-labs";

/** Whether a path is a folder or lies in it. Follows no links. */
export function isWithin(path: string, folder: string): boolean {
  const way = relative(folder, path);
  return !isAbsolute(way) && way.split(sep)[0] !== "..";
}

/** Whether an existing file, after all links, is in a lab's folder or in the `my-labs` around it. */
export function isOwnFile(path: string, labFolder: string): boolean {
  const folders = basename(dirname(labFolder)) === labsFolderName ? [labFolder, dirname(labFolder)] : [labFolder];
  return folders.some((folder) => isWithin(realpathSync.native(path), realpathSync.native(folder)));
}
