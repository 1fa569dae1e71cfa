/** Data folders on this machine: copies that are only read, and those of boards that get new data. */

import { existsSync, readdirSync, statSync } from "node:fs";
import { readFile, rename } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type Card, inspectCard, recordsFolder } from "../../../device/backup/index.ts";
import { readOnly } from "../../../device/backup/read-only.ts";
import { DataFolderError } from "../../../device/board/disk/data-folder-error.ts";
import { diskFailure } from "../../../device/board/disk/disk-failure.ts";
import { finishTask } from "../../../device/board/disk/finish-task.ts";
import { Folder, makeFolder, unfinishedSuffix } from "../../../device/board/disk/folder.ts";
import { type FolderLock, holderOf, takeFolderLock } from "../../../device/board/disk/folder-lock.ts";
import { retryWhileBusy } from "../../../device/board/disk/while-busy.mjs";
import { bootFile } from "../../../device/storage/boot-record.ts";
import type { Done, SegmentDisk } from "../../../device/storage/index.ts";
import { parseSegmentFile } from "../../../device/storage/segment.ts";
import { BenchFailure } from "../../base/bench.ts";
import { readBytes, removePath } from "../../base/file-system.ts";
import { leaveToOwner } from "../../base/whole-file.ts";
import type { BoardFolder } from "./site.ts";

/** Reads the card in a data folder, which may be missing or on a read-only medium. */
export function readCard(name: string, folder: string): Promise<Card> {
  const records = join(folder, recordsFolder);
  const disks = { log: viewOf(join(folder, "log")), records: namesIn(records).length > 0 ? viewOf(records) : null };
  return finishTask(inspectCard(name, disks));
}

/** The names in a folder; none if it does not exist. */
export function namesIn(folder: string): readonly string[] {
  return statSync(folder, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(folder).sort() : [];
}

/** The names of the data folders in a folder. Another program's `log/` does not count. */
export function dataFoldersIn(folder: string): readonly string[] {
  const isOfLog = (file: string) => file === bootFile || parseSegmentFile(file) !== null;
  return namesIn(folder).filter(
    (name) =>
      name !== "lost+found" &&
      namesIn(join(folder, name)).includes("log") &&
      namesIn(join(folder, name, "log")).some(isOfLog),
  );
}

/** The folder of a board that the user stops and starts. */
export class LocalFolder implements BoardFolder {
  readonly board: string;
  readonly place: string;
  #lock: FolderLock | null = null;

  constructor(board: string, path: string) {
    this.board = board;
    this.place = path;
  }

  /** Fails if the board runs. A folder in which none has run stays empty. */
  async stop(): Promise<void> {
    const lock = join(this.place, "lock");
    if (!existsSync(lock)) return;
    this.#lock ??= await takeFolderLock(lock).catch(async (error: unknown) => {
      if (!(error instanceof DataFolderError)) throw error;
      throw new BenchFailure(
        `${this.place} is in use by process ${await holderOf(lock)}. Stop ${this.board}, and repeat this command.`,
      );
    });
    this.#leaveToOwner(lock);
  }

  async start(): Promise<void> {
    await this.#lock?.release();
    this.#lock = null;
  }

  list(path: string): Promise<readonly string[]> {
    return Promise.resolve(namesIn(join(this.place, path)));
  }

  fetch(): Promise<string> {
    return Promise.resolve(this.place);
  }

  async create(path: string, fill: (folder: string) => Promise<void>): Promise<void> {
    await fill(join(this.place, path));
    this.#leaveToOwner(join(this.place, path));
  }

  async move(from: string, to: string): Promise<void> {
    const [source, target] = [join(this.place, from), join(this.place, to)];
    await makeFolder(dirname(target));
    await retryWhileBusy(() => rename(source, target));
    for (const path of [target, source]) await flushFolderOf(path);
  }

  async remove(path: string): Promise<void> {
    removePath(join(this.place, path));
    await flushFolderOf(join(this.place, path));
  }

  /** Under `sudo`, the board's user must be able to open the new files. */
  #leaveToOwner(folder: string): void {
    const inside = readdirSync(folder, { recursive: true, encoding: "utf8" });
    leaveToOwner(this.place, [folder, ...inside.map((name) => join(folder, name))]);
  }
}

/** Makes the creation or removal of a name durable. */
export async function flushFolderOf(path: string): Promise<void> {
  const folder = await Folder.open(dirname(path));
  await folder.flush().finally(() => folder.close());
}

function viewOf(folder: string): SegmentDisk {
  const complete = <Value>(file: string, read: (path: string) => Value | Promise<Value>, done: Done<Value>): void => {
    const path = join(folder, file);
    void Promise.resolve(path)
      .then(read)
      .then(
        (value) => done({ ok: true, value }),
        (error) => done({ ok: false, error: diskFailure(path, "read", error) }),
      );
  };
  return readOnly({
    list: (done) => complete("", (path) => namesIn(path).filter((name) => !name.endsWith(unfinishedSuffix)), done),
    read: (file, done) => complete(file, (path) => readFile(path), done),
    readPart: (file, position, length, done) => complete(file, (path) => readBytes(path, position, length), done),
  });
}
