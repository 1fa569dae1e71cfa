/** Finds the data folders on this machine, and changes those of boards that get new data. */

import { existsSync, readdirSync } from "node:fs";
import { rename } from "node:fs/promises";
import { dirname, join } from "node:path";
import { incomingPrefix } from "../../../../device/board/disk/data-folder.ts";
import { DataFolderError } from "../../../../device/board/disk/data-folder-error.ts";
import { Folder, makeFolder } from "../../../../device/board/disk/folder.ts";
import { type FolderLock, holderOf, takeFolderLock } from "../../../../device/board/disk/folder-lock.ts";
import { retryWhileBusy } from "../../../../device/board/disk/while-busy.mjs";
import { bootFile } from "../../../../device/storage/boot-record.ts";
import { parseSegmentFile } from "../../../../device/storage/segment.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { namesIn, removePath } from "../../../base/file-system.ts";
import { leaveToOwner } from "../../../base/whole-file.ts";
import { asidePrefix, idsIn } from "./install.ts";
import type { BoardFolder } from "./site.ts";

/** The names of the data folders in a folder, also of those whose log an interrupted restore has set aside. */
export function dataFoldersIn(folder: string): readonly string[] {
  const names = namesIn(folder).filter((name) => name !== "lost+found");
  const ids = names.flatMap((name) => idsIn(namesIn(join(folder, name))));
  const places = [".", ...ids.flatMap((id) => [incomingPrefix + id, asidePrefix + id])];
  return names.filter((name) => places.some((place) => hasLog(join(folder, name, place))));
}

/** Another program's `log/` does not count. */
function hasLog(folder: string): boolean {
  const isOfLog = (file: string) => file === bootFile || parseSegmentFile(file) !== null;
  const log = join(folder, "log");
  return existsSync(log) && namesIn(log).some(isOfLog);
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
