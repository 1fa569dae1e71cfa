/**
 * Runs the operations on one file in order. Bytes that are appended during a flush are written with the next one, which
 * all waiting flushes share.
 *
 * After a failed write or flush, all operations except `readPart` fail until the file is truncated, replaced or removed.
 * The operating system may have dropped the bytes and marked its pages as clean, so another flush would succeed without
 * them.
 */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { DiskError, DiskResult, Done } from "../../storage/disk.ts";
import { platform } from "../platform.ts";
import { AppendFile } from "./append-file.ts";
import { diskFailure, success } from "./disk-failure.ts";
import type { Folder } from "./folder.ts";

/** Bytes to append, and the callbacks of flushes. Without flushes, the write can wait for more bytes. */
type Write = { readonly kind: "write"; readonly pieces: Uint8Array[]; readonly flushes: Done<null>[] };

/** Any other operation. `run` returns the callback to call after it, and must not reject. */
type Step = { readonly kind: "step"; readonly run: () => Promise<() => void> };

/** Settings of a `FileQueue`. */
export type FileQueueOptions = {
  readonly folder: Folder;
  readonly name: string;
  /** Called after each durable write with its duration in microseconds. */
  readonly observeFlush: (us: number) => void;
  /** Called when the file is opened, so that the disk can limit the number of open files. */
  readonly onOpened: (queue: FileQueue) => void;
  /** Called when the queue has no state left, so that the disk can delete it. */
  readonly onIdle: () => void;
};

/** The queue of one file. */
export class FileQueue {
  readonly #options: FileQueueOptions;
  readonly #path: string;
  readonly #tasks: (Write | Step)[] = [];
  #busy = false;
  #file: AppendFile | null = null;
  #failure: DiskError | null = null;

  constructor(options: FileQueueOptions) {
    this.#options = options;
    this.#path = join(options.folder.path, options.name);
  }

  /** See `Disk.append`. The bytes are written with the next flush or by `writeOut`. */
  append(bytes: Uint8Array): void {
    this.#lastWrite().pieces.push(bytes);
  }

  /** See `Disk.flush`. */
  flush(done: Done<null>): void {
    this.#lastWrite().flushes.push(done);
    // Write after this turn's messages are sent, so that the other boards write at the same time. Messages are passed
    // to MQTT.js in one tick, and MQTT.js writes them to the sockets in the next.
    process.nextTick(() => process.nextTick(() => this.#startNext()));
  }

  /** See `Disk.read`. */
  read(done: Done<Uint8Array>): void {
    this.#enqueue(async () => {
      const result = await this.#read();
      return () => done(result);
    });
  }

  /** See `SegmentDisk.readPart`. */
  readPart(position: number, lengthBytes: number, done: Done<Uint8Array>): void {
    const { folder, name } = this.#options;
    this.#enqueue(() => {
      const leftBytes = Math.max(0, (this.#file?.writtenBytes ?? Infinity) - position);
      return folder.readPart(name, position, Math.min(lengthBytes, leftBytes)).then(
        (value) => () => done({ ok: true, value }),
        (error) => () => done(failed(diskFailure(this.#path, "read", error))),
      );
    });
  }

  /** See `SegmentDisk.truncate`. */
  truncate(lengthBytes: number, done: Done<null>): void {
    const { folder, name } = this.#options;
    this.#enqueue(async () => {
      // Closing removes the reserved zeros, and the next append must find the new size.
      await this.#closeFile();
      return this.#change("truncated", () => folder.truncate(name, lengthBytes), done);
    });
  }

  /** See `Disk.replace`. */
  replace(bytes: Uint8Array, done: Done<null>): void {
    const { folder, name } = this.#options;
    this.#enqueue(() => this.#change("replaced", () => folder.replace(name, bytes), done));
  }

  /** See `Disk.remove`. */
  remove(done: Done<null>): void {
    const { folder, name } = this.#options;
    this.#enqueue(() => this.#change("removed", () => folder.remove(name), done));
  }

  /** Writes appended bytes without waiting for a flush. */
  writeOut(): void {
    this.#startNext({ force: true });
  }

  /** Calls `done` when all earlier operations have completed. */
  settle(done: () => void): void {
    this.#enqueue(() => Promise.resolve(done));
  }

  /** Closes the file when all earlier operations have completed. */
  close(done: () => void): void {
    this.#enqueue(async () => {
      await this.#closeFile();
      return done;
    });
  }

  /** The write to which appended bytes and flushes are added: the last task if it is a write, or a new one. */
  #lastWrite(): Write {
    const last = this.#tasks.at(-1);
    if (last?.kind === "write") return last;
    const write: Write = { kind: "write", pieces: [], flushes: [] };
    this.#tasks.push(write);
    return write;
  }

  #enqueue(run: Step["run"]): void {
    this.#tasks.push({ kind: "step", run });
    this.#startNext();
  }

  #startNext({ force = false } = {}): void {
    const [next] = this.#tasks;
    if (this.#busy || next === undefined) return;
    // A write without flushes can wait for more bytes.
    if (next.kind === "write" && next.flushes.length === 0 && this.#tasks.length === 1 && !force) return;
    this.#busy = true;
    this.#tasks.shift();
    if (next.kind === "step") void next.run().then((callback) => this.#finish(callback));
    else this.#write(next);
  }

  /** Ends the current task. Starts the next one before it calls back, so that the disk is never idle. */
  #finish(callback: () => void): void {
    this.#busy = false;
    this.#startNext();
    // Not within a promise, where an exception of the callback would become an unhandled rejection.
    process.nextTick(callback);
    if (this.#tasks.length === 0 && !this.#busy && this.#file === null && this.#failure === null)
      this.#options.onIdle();
  }

  #write({ pieces, flushes }: Write): void {
    const finish: Done<null> = (result) => {
      if (!result.ok && (pieces.length > 0 || result.error.kind !== "missing")) this.#failure = result.error;
      this.#finish(() => {
        for (const done of flushes) done(result);
      });
    };
    const writeTo = (file: AppendFile): void => this.#writeTo(file, pieces, flushes.length > 0, finish);
    const notOpened = (error: unknown): void => finish(failed(diskFailure(this.#path, "opened", error)));
    if (this.#failure !== null) finish(failed(this.#failure));
    else if (this.#file !== null) writeTo(this.#file);
    else this.#open({ create: pieces.length > 0 }).then(writeTo, notOpened);
  }

  #writeTo(file: AppendFile, pieces: readonly Uint8Array[], durably: boolean, finish: Done<null>): void {
    if (!durably) {
      file.write(pieces, (error) =>
        finish(error === null ? success : failed(diskFailure(this.#path, "written", error))),
      );
      return;
    }
    const startMs = performance.now();
    file.writeDurably(pieces, (error) => {
      this.#options.observeFlush((performance.now() - startMs) * 1000);
      finish(error === null ? success : failed(diskFailure(this.#path, "flushed", error)));
    });
  }

  async #open(how: { readonly create: boolean }): Promise<AppendFile> {
    const file = await AppendFile.open(this.#path, how);
    this.#file = file;
    await this.#options.folder.flush();
    this.#options.onOpened(this);
    return file;
  }

  async #read(): Promise<DiskResult<Uint8Array>> {
    if (this.#failure !== null) return failed(this.#failure);
    try {
      const { buffer, byteOffset, length } = await readFile(this.#path);
      const writtenBytes = Math.min(length, this.#file?.writtenBytes ?? length);
      return { ok: true, value: new Uint8Array(buffer, byteOffset, writtenBytes) };
    } catch (error) {
      return failed(diskFailure(this.#path, "read", error));
    }
  }

  /** Replaces, truncates or removes the file. */
  async #change(action: string, change: () => Promise<void>, done: Done<null>): Promise<() => void> {
    if (!platform.canReplaceOpenFiles) await this.#closeFile();
    try {
      await change();
    } catch (error) {
      const failure = diskFailure(this.#path, action, error);
      // It is unknown whether the old or the new file would remain after a power failure.
      if (this.#options.folder.failure !== null) this.#failure = failure;
      return () => done(failed(failure));
    }
    await this.#closeFile();
    this.#failure = null;
    return () => done(success);
  }

  async #closeFile(): Promise<void> {
    const file = this.#file;
    this.#file = null;
    await file?.close();
  }
}

function failed(error: DiskError): { readonly ok: false; readonly error: DiskError } {
  return { ok: false, error };
}
