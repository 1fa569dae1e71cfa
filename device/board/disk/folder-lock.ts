/**
 * A lock that prevents two processes from using one folder. Node has no flock, so the lock consists of numbered files.
 * The lock of a killed process needs no manual cleanup.
 *
 * To take the lock, a process creates the file with the next number and writes its identity into it. Only one process
 * can create that file. The identity contains the start time as well as the process id, since ids are reused. Numbers
 * only increase: a process that found the holder dead, and was then delayed, cannot take the lock from a later holder,
 * because its number is taken or a higher one exists. It then starts over.
 *
 * Windows reuses ids at once and reports no start time, so there the lock is a file that is opened exclusively.
 */

import { randomBytes } from "node:crypto";
import { constants } from "node:fs";
import { link, readdir, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { errorCode } from "../../errors.ts";
import { platform } from "../platform.ts";
import { closeFile, openFile } from "./append-file.ts";
import { DataFolderError } from "./data-folder-error.ts";
import { makeFolder } from "./folder.ts";
import { isAlive, parseIdentity, thisProcess } from "./process-identity.ts";

/** A lock that is held. */
export type FolderLock = { release(): Promise<void> };

/**
 * Takes the lock with the files in `folder`. If a process already holds it, even this one, rejects with a
 * `DataFolderError` that names the process.
 */
export async function takeFolderLock(folder: string): Promise<FolderLock> {
  await makeFolder(folder);
  if (platform.exclusiveOpenFlag !== null) return await takeByOpening(folder, platform.exclusiveOpenFlag);
  const claim = join(folder, `claim-${randomBytes(8).toString("hex")}`);
  try {
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      const number = await tryToTake(folder, claim);
      // A release keeps the file, so that numbers increase. Truncating also works on a full disk.
      if (number !== null) return { release: () => truncate(join(folder, String(number))) };
    }
  } finally {
    await rm(claim, { force: true });
  }
  throw new DataFolderError(
    `${folder}: too many boards start on this folder at the same time. Start one of them again.`,
  );
}

/** The id of the process that took the lock last; `null` if unknown. */
export async function holderOf(folder: string): Promise<number | null> {
  try {
    const name = platform.exclusiveOpenFlag === null ? String(highestOf(await readdir(folder))) : holderName;
    return parseIdentity(await readFile(join(folder, name), "utf8"))?.pid ?? null;
  } catch {
    return null;
  }
}

const attemptsMax = 100;
const holderName = "holder";

async function takeByOpening(folder: string, exclusive: number): Promise<FolderLock> {
  let file: number;
  try {
    file = await openFile(join(folder, "open"), constants.O_WRONLY | constants.O_CREAT | exclusive);
  } catch (error) {
    if (errorCode(error) !== "EBUSY") throw error;
    throw heldError(folder, await holderOf(folder));
  }
  // Only error messages need this file.
  await writeFile(join(folder, holderName), JSON.stringify(await thisProcess())).catch(() => undefined);
  let closed: Promise<void> | undefined;
  return { release: () => (closed ??= closeFile(file)) };
}

/** Returns the number of the lock's new file, or `null` if another process changed the lock at the same time. */
async function tryToTake(folder: string, claim: string): Promise<number | null> {
  const last = highestOf(await readdir(folder));
  if (last > 0 && !(await isFree(join(folder, String(last)), folder))) return null;
  const number = last + 1;
  await writeFile(claim, JSON.stringify(await thisProcess()), { mode: 0o600 });
  try {
    await link(claim, join(folder, String(number)));
  } catch (error) {
    if (["EEXIST", "ENOENT"].includes(errorCode(error))) return null;
    throw error;
  }
  const names = await readdir(folder);
  const isHeld = highestOf(names) === number;
  const obsolete = isHeld ? names.filter((name) => name !== String(number)) : [String(number)];
  for (const name of obsolete) await rm(join(folder, name), { force: true });
  return isHeld ? number : null;
}

/** Whether the process in this file no longer holds the lock. `false` if the file no longer exists. */
async function isFree(file: string, folder: string): Promise<boolean> {
  let text: string;
  try {
    text = await readFile(file, "utf8");
  } catch (error) {
    if (errorCode(error) === "ENOENT") return false;
    throw error;
  }
  // The file is empty after a release, and may be empty after a power failure.
  const holder = parseIdentity(text);
  if (holder === null || !(await isAlive(holder))) return true;
  throw heldError(folder, holder.pid);
}

function heldError(folder: string, pid: number | null): DataFolderError {
  const who = pid === null ? "another process" : `process ${pid}`;
  return new DataFolderError(
    `${folder}: ${who} holds this lock, so a board runs on this folder. Stop that process, or give this board a folder of its own.`,
  );
}

/** The highest number among file names, or 0. */
function highestOf(names: readonly string[]): number {
  return Math.max(0, ...names.filter((name) => /^\d{1,15}$/.test(name)).map(Number));
}
