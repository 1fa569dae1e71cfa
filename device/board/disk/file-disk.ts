/**
 * Storage's `Disk` on the files of one folder. All disk access runs on Node's thread pool, so a slow card does not
 * block the event loop. Operations on one file run in order; operations on different files run concurrently.
 */

import fs from "node:fs";
import type { DiskError, DiskResult, Done, SegmentDisk } from "../../storage/disk.ts";
import { folderError } from "./data-folder-error.ts";
import { diskFailure } from "./disk-failure.ts";
import { FileQueue } from "./file-queue.ts";
import { Folder, makeFolder } from "./folder.ts";

/** A disk on the files of a folder. */
export type FileDisk = SegmentDisk & {
  /** Waits for all operations, then closes all files. Later operations fail. */
  close(): Promise<void>;
};

/** Options of `openFileDisk`. */
export type FileDiskOptions = {
  /** Called after each flush with its duration in microseconds. */
  readonly observeFlush?: (us: number) => void;
  /** The maximum number of files that stay open for appends. Opening one again costs two flushes. */
  readonly openFilesMax?: number;
};

/**
 * Opens a folder as a disk, and creates it if necessary. Rejects with a `DataFolderError` if it cannot be used. The
 * caller must ensure that no other process uses the folder: see `openDataFolder`.
 */
export async function openFileDisk(folder: string, options: FileDiskOptions = {}): Promise<FileDisk> {
  try {
    await makeFolder(folder);
    await fs.promises.access(folder, fs.constants.R_OK | fs.constants.W_OK | fs.constants.X_OK);
    const opened = await Folder.open(folder);
    await opened.clean();
    return new FolderDisk(opened, options.observeFlush ?? (() => {}), options.openFilesMax ?? defaultOpenFilesMax);
  } catch (error) {
    throw folderError(folder, error);
  }
}

/** Raft's log needs its current segment and, at its start, the previous one. */
const defaultOpenFilesMax = 4;

/** How long appended bytes wait for a flush before they are written without one. */
const idleMsMax = 20;

const namePattern = /^[a-z0-9.-]+$/;

class FolderDisk implements FileDisk {
  readonly #folder: Folder;
  readonly #observeFlush: (us: number) => void;
  readonly #openFilesMax: number;
  readonly #queues = new Map<string, FileQueue>();
  /** The queues with open files, the most recently opened last. */
  readonly #open = new Set<FileQueue>();
  #idleTimer: NodeJS.Timeout | null = null;
  #isClosed = false;

  constructor(folder: Folder, observeFlush: (us: number) => void, openFilesMax: number) {
    this.#openFilesMax = openFilesMax;
    this.#folder = folder;
    this.#observeFlush = observeFlush;
  }

  list(done: Done<readonly string[]>): void {
    if (this.#failIfClosed(done)) return;
    void this.#list().then((result) => process.nextTick(done, result));
  }

  read(file: string, done: Done<Uint8Array>): void {
    if (!this.#failIfClosed(done)) this.#queue(file).read(done);
  }

  readPart(file: string, position: number, lengthBytes: number, done: Done<Uint8Array>): void {
    if (!this.#failIfClosed(done)) this.#queue(file).readPart(position, lengthBytes, done);
  }

  truncate(file: string, lengthBytes: number, done: Done<null>): void {
    if (!this.#failIfClosed(done)) this.#queue(file).truncate(lengthBytes, done);
  }

  append(file: string, bytes: Uint8Array): void {
    if (this.#isClosed || bytes.length === 0) return;
    this.#queue(file).append(bytes);
    this.#idleTimer ??= setTimeout(() => {
      this.#idleTimer = null;
      for (const queue of this.#queues.values()) queue.writeOut();
    }, idleMsMax);
  }

  flush(file: string, done: Done<null>): void {
    if (!this.#failIfClosed(done)) this.#queue(file).flush(done);
  }

  replace(file: string, bytes: Uint8Array, done: Done<null>): void {
    if (!this.#failIfClosed(done)) this.#queue(file).replace(bytes, done);
  }

  remove(file: string, done: Done<null>): void {
    if (!this.#failIfClosed(done)) this.#queue(file).remove(done);
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.#idleTimer !== null) clearTimeout(this.#idleTimer);
    await Promise.all(Array.from(this.#queues.values(), (queue) => new Promise<void>((done) => queue.close(done))));
    await this.#folder.close();
  }

  #failIfClosed<Value>(done: Done<Value>): boolean {
    if (!this.#isClosed) return false;
    const error: DiskError = { kind: "failed", message: `The disk ${this.#folder.path} is closed.` };
    process.nextTick(done, { ok: false, error });
    return true;
  }

  #queue(name: string): FileQueue {
    const known = this.#queues.get(name);
    if (known !== undefined) return known;
    if (!namePattern.test(name)) throw new RangeError(`${JSON.stringify(name)} is not a valid file name for a disk.`);
    const queue = new FileQueue({
      folder: this.#folder,
      name,
      observeFlush: this.#observeFlush,
      onOpened: (opened) => this.#boundOpenFiles(opened),
      onIdle: () => {
        this.#open.delete(queue);
        this.#queues.delete(name);
      },
    });
    this.#queues.set(name, queue);
    return queue;
  }

  #boundOpenFiles(opened: FileQueue): void {
    this.#open.delete(opened);
    this.#open.add(opened);
    for (const queue of this.#open) {
      if (this.#open.size <= this.#openFilesMax) return;
      this.#open.delete(queue);
      queue.close(() => {});
    }
  }

  /** Completes pending writes first, so that new files are listed. */
  async #list(): Promise<DiskResult<readonly string[]>> {
    await Promise.all(Array.from(this.#queues.values(), (queue) => new Promise<void>((done) => queue.settle(done))));
    try {
      const names = await this.#folder.list();
      return { ok: true, value: names.filter((name) => namePattern.test(name)).sort() };
    } catch (error) {
      return { ok: false, error: diskFailure(this.#folder.path, "listed", error) };
    }
  }
}
