/**
 * The folder with a board's durable state:
 *
 *     log/      the log and the snapshots
 *     flight/   the flight recorder
 *     boot      the number of the last start
 *     lock/     the process that uses the folder now
 */

import { access, constants, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { errorCode } from "../../errors.ts";
import { type BootRecord, bootFile, decodeBootRecord } from "../../storage/boot-record.ts";
import { formatStorage } from "../../storage/index.ts";
import { sealText, unsealText } from "../../storage/sealed-text.ts";
import { DataFolderError, folderError } from "./data-folder-error.ts";
import { openFileDisk } from "./file-disk.ts";
import { resultOf } from "./finish-task.ts";
import { Folder, makeFolder, unfinishedSuffix } from "./folder.ts";
import { takeFolderLock } from "./folder-lock.ts";

/** An open data folder, locked by this process. */
export type DataFolder = {
  /** For `openFileDisk`. */
  readonly logFolder: string;
  readonly flightFolder: string;
  /** Increases with each start of the board, even after the disk was lost, unless the clock is far behind. */
  readonly boot: number;
  /** Releases the lock. */
  close(): Promise<void>;
};

/**
 * Opens and locks a data folder, and increments its boot number. Creates the folder if necessary. Rejects with a
 * `DataFolderError` if it cannot be used, or if another board uses it.
 */
export async function openDataFolder(path: string): Promise<DataFolder> {
  try {
    await makeFolder(path);
    await access(path, constants.R_OK | constants.W_OK | constants.X_OK);
    const lock = await takeFolderLock(join(path, "lock"));
    try {
      await requireNoRestore(path);
      const logFolder = join(path, logName);
      const flightFolder = join(path, "flight");
      await makeFolder(logFolder);
      await makeFolder(flightFolder);
      const boot = await countStart(path);
      return { logFolder, flightFolder, boot, close: () => lock.release() };
    } catch (error) {
      await lock.release();
      throw error;
    }
  } catch (error) {
    throw folderError(path, error);
  }
}

/** Whether a data folder is empty or does not exist. */
export async function isEmptyDataFolder(path: string): Promise<boolean> {
  try {
    const names = await readdir(path);
    // Every new ext file system has this folder.
    return names.every((name) => name === "lost+found");
  } catch (error) {
    if (errorCode(error) === "ENOENT") return true;
    throw folderError(path, error);
  }
}

/**
 * Creates the data folder of a board that has never run, with an empty log and the board's name as its member name.
 * Rejects with a `DataFolderError` if the folder is not empty, since it may hold votes and acknowledged entries of a
 * board.
 */
export async function provision(path: string, owner: Omit<BootRecord, "member">): Promise<void> {
  if (!(await isEmptyDataFolder(path))) {
    throw new DataFolderError(
      `${path}: the folder is not empty. Choose another one, or move it aside: it may hold the only copy of a cluster's data.`,
    );
  }
  const disk = await openFileDisk(join(path, logName));
  try {
    await resultOf<null>((done) => formatStorage(disk, { ...owner, member: owner.board }, done));
  } finally {
    await disk.close();
  }
}

/**
 * The owner of the log in a data folder, also if the log has lost entries. `none`: there is no log, or its formatting
 * was interrupted; `unreadable`: its boot record is missing or cannot be read.
 */
export type FoundLog = BootRecord | "none" | "unreadable";

/** Reads whose log a data folder holds, without changing anything. The folder need not exist. */
export async function findLog(path: string): Promise<FoundLog> {
  await requireNoRestore(path);
  const logFolder = join(path, logName);
  try {
    const names = (await readdir(logFolder)).filter((name) => !name.endsWith(unfinishedSuffix));
    if (!names.includes(bootFile)) return names.length === 0 ? "none" : "unreadable";
    const read = decodeBootRecord(await readFile(join(logFolder, bootFile)));
    if (read.kind !== "valid") return "unreadable";
    return read.state === "formatting" ? "none" : read.boot;
  } catch (error) {
    if (errorCode(error) === "ENOENT" || errorCode(error) === "ENOTDIR") return "none";
    throw folderError(logFolder, error);
  }
}

/** The subfolder for data that is no longer used, and that only an operator deletes. */
export const asideName = "set-aside";

/** Begins the name of the folder with a board's new data directory, while a restore replaces the data of all boards. */
export const incomingPrefix = "incoming-";

/** Rejects with a `DataFolderError` if an interrupted restore blocks this data folder. */
export async function requireNoRestore(path: string): Promise<void> {
  const names = await readdir(path).catch(() => []);
  if (!names.some((name) => name.startsWith(incomingPrefix))) return;
  throw new DataFolderError(
    `${path}: a restore or recovery was interrupted. Repeat its command. To keep the former data, add --abandon.`,
  );
}

const logName = "log";
const bootName = "boot";
const sealKind = "adrift-boot-number";

/** Increments the boot number durably, to at least the clock's seconds, so that it also increases on a wiped disk. */
async function countStart(path: string): Promise<number> {
  const clockSeconds = Math.floor(Date.now() / 1000);
  const boot = Math.max((await readBoot(join(path, bootName))) + 1, clockSeconds);
  const folder = await Folder.open(path);
  try {
    await folder.clean();
    await folder.replace(bootName, sealText(sealKind, `${boot}\n`));
  } finally {
    await folder.close();
  }
  return boot;
}

/** The boot number of the last start; 0 if there was none, or if the file is damaged: a lower number does no harm. */
async function readBoot(file: string): Promise<number> {
  let bytes: Uint8Array;
  try {
    bytes = await readFile(file);
  } catch (error) {
    if (errorCode(error) === "ENOENT") return 0;
    throw error;
  }
  const unsealed = unsealText(sealKind, bytes);
  if (unsealed.kind === "unknown") {
    throw new DataFolderError(`${file}: ${unsealed.reason}. Install the version of adrift that ran here last.`);
  }
  const digits = unsealed.kind === "valid" ? /^(\d{1,15})\n$/.exec(unsealed.text)?.[1] : undefined;
  return Number(digits ?? 0);
}
