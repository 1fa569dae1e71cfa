/** Writes files that other processes may read at any time: each appears whole, or not at all. */

import {
  chownSync,
  closeSync,
  constants,
  copyFileSync,
  fsyncSync,
  linkSync,
  lstatSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { retryWhileBusySync } from "../../device/board/disk/while-busy.mjs";
import { errorCode } from "../../device/errors.ts";

type Content = string | Uint8Array;

/** The errors of `link` on file systems without hard links, such as FAT and the shared folders of virtual machines. */
const withoutLinks = ["EPERM", "ENOTSUP", "ENOSYS", "EISDIR"];

/**
 * Creates a file, and never overwrites one. Its permissions apply from the beginning. On a file system without hard
 * links, it is empty for a moment.
 *
 * @throws an error with the code EEXIST if the name is taken, and other errors of the file system.
 */
export function createFile(path: string, text: string, mode: number): void {
  writeBeside(path, text, mode, (unfinished) => publishNew(unfinished, path, mode));
}

/** Gives a whole file a name that must be free, as `createFile` does. The caller then removes the temporary name. */
export function publishNew(unfinished: string, path: string, mode: number): void {
  try {
    // Unlike rename, link fails if the file exists.
    linkSync(unfinished, path);
  } catch (error) {
    if (!withoutLinks.includes(errorCode(error))) throw error;
    closeSync(openSync(path, "wx", mode));
    retryWhileBusySync(() => renameSync(unfinished, path));
  }
}

/** Creates or replaces a file. A process that has opened the old one still reads all of that. */
export function replaceFile(path: string, text: Content, mode = 0o666, flushes = true): void {
  writeBeside(path, text, mode, (unfinished) => retryWhileBusySync(() => renameSync(unfinished, path)), flushes);
}

/** Copies a file to the first free name of `NAME.~1~`, `NAME.~2~` and so on, as `cp --backup` does. Returns that path. */
export function keepCopy(path: string): string {
  for (let number = 1; ; number += 1) {
    const copy = `${path}.~${number}~`;
    if (lstatSync(copy, { throwIfNoEntry: false }) !== undefined) continue;
    copyFileSync(path, copy, constants.COPYFILE_EXCL);
    return copy;
  }
}

/** Gives files that root has written to the owner of a folder, or to the user of `sudo` if the folder is root's, like `/tmp`. */
export function leaveToOwner(folder: string, paths: readonly string[]): void {
  if (process.getuid?.() !== 0) return;
  const owner = statSync(folder);
  const { SUDO_UID: uid = owner.uid, SUDO_GID: gid = owner.gid } = owner.uid === 0 ? process.env : {};
  try {
    for (const path of paths) chownSync(path, Number(uid), Number(gid));
  } catch (error) {
    // On file systems without owners, such as exFAT, the mount decides.
    if (errorCode(error) !== "EPERM") throw error;
  }
}

/** The name under which this process writes a file until it is whole. */
export function unfinishedPath(path: string): string {
  return `${path}.${process.pid}.unfinished`;
}

/** Writes and flushes a temporary file, which `publish` gives its final name. */
function writeBeside(path: string, text: Content, mode: number, publish: (name: string) => void, flushes = true): void {
  const unfinished = unfinishedPath(path);
  // A killed process may have had the same id, as is usual in containers.
  retryWhileBusySync(() => rmSync(unfinished, { force: true }));
  const descriptor = openSync(unfinished, "wx", mode);
  try {
    try {
      writeFileSync(descriptor, text);
      if (flushes) fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
    publish(unfinished);
  } finally {
    retryWhileBusySync(() => rmSync(unfinished, { force: true }));
  }
}
