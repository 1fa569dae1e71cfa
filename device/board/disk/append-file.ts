/**
 * An append-only file that makes bytes durable with one call on Node's thread pool instead of two.
 *
 * On Linux, durable writes use a descriptor opened with O_DSYNC: the write returns once the bytes and the file's new
 * size are on the disk. On other systems they are a write and an fdatasync (on macOS, O_DSYNC leaves the bytes in the
 * drive's cache). O_DSYNC covers only the bytes of the same write, so bytes that were written without it are written
 * again with the next durable write.
 *
 * Overwriting existing bytes is faster than appending, because the file's size does not change and the file system
 * needs no journal entry. So a small write at the end of the file also writes a block of zeros, which the next writes
 * overwrite. The zeros are truncated when the file is closed; after a crash they remain (see `Disk.read`).
 */

import fs from "node:fs";
import { promisify } from "node:util";
import { platform } from "../platform.ts";

/** Called at the end of an operation, with the operating system's error or `null`. */
export type OnDone = (error: Error | null) => void;

/** An open file to append to. Callers must wait for each operation before they start the next. */
export class AppendFile {
  readonly #file: number;
  /** The descriptor with O_DSYNC, or `null` if durable writes need an fdatasync. */
  readonly #durableFile: number | null;
  /** The length of the durable part. */
  #durableBytes: number;
  /** The file's size, including reserved zeros at its end. */
  #sizeBytes: number;
  /** Bytes written after the durable part. */
  #unflushed: Uint8Array[] = [];
  #unflushedBytes = 0;

  private constructor(file: number, durableFile: number | null, sizeBytes: number) {
    this.#file = file;
    this.#durableFile = durableFile;
    this.#durableBytes = sizeBytes;
    this.#sizeBytes = sizeBytes;
  }

  /** The length of the content, without reserved zeros at its end. */
  get writtenBytes(): number {
    return this.#durableBytes + this.#unflushedBytes;
  }

  /**
   * Opens a file to append to it. Flushes its content first, since an earlier process may have left some of it in the
   * operating system's cache. Fails with ENOENT if the file does not exist and `create` is false.
   */
  static async open(path: string, { create }: { readonly create: boolean }): Promise<AppendFile> {
    const { O_WRONLY, O_CREAT, O_DSYNC } = fs.constants;
    const file = await openFile(path, O_WRONLY | (create ? O_CREAT : 0));
    try {
      await promisify(fs.fsync)(file);
      const { size } = await promisify(fs.fstat)(file);
      const durableFile = platform.hasDurableWrites ? await openFile(path, O_WRONLY | O_DSYNC) : null;
      return new AppendFile(file, durableFile, size);
    } catch (error) {
      fs.close(file, () => {});
      throw error;
    }
  }

  /** Appends bytes without a flush: they survive a crash of this process, but not a power failure. */
  write(pieces: readonly Uint8Array[], done: OnDone): void {
    const position = this.writtenBytes;
    for (const piece of pieces) {
      this.#unflushed.push(piece);
      this.#unflushedBytes += piece.length;
    }
    writeAll(this.#file, pieces, position, done);
  }

  /** Appends bytes, and makes them and everything before them durable. */
  writeDurably(pieces: readonly Uint8Array[], done: OnDone): void {
    const written = this.#unflushed.length === 0 ? pieces : [...this.#unflushed, ...pieces];
    const endBytes = written.reduce((sum, { length }) => sum + length, this.#durableBytes);
    const zeros = this.#zerosBehind(endBytes);
    const all = zeros === null ? written : [...written, zeros];
    const finish: OnDone = (error) => {
      if (error === null) {
        this.#durableBytes = endBytes;
        this.#sizeBytes = Math.max(this.#sizeBytes, endBytes + (zeros?.length ?? 0));
        this.#unflushed = [];
        this.#unflushedBytes = 0;
      }
      done(error);
    };
    if (this.#durableFile !== null) {
      writeAll(this.#durableFile, all, this.#durableBytes, finish);
      return;
    }
    writeAll(this.#file, all, this.#durableBytes, (error) => {
      if (error === null) fs.fdatasync(this.#file, finish);
      else finish(error);
    });
  }

  /** Truncates reserved zeros and closes the file. Ignores errors, since all flushed bytes are durable. */
  async close(): Promise<void> {
    const { writtenBytes } = this;
    if (this.#sizeBytes > writtenBytes) await promisify(fs.ftruncate)(this.#file, writtenBytes).catch(() => {});
    for (const file of [this.#file, this.#durableFile]) if (file !== null) await closeFile(file).catch(() => {});
  }

  /** The zeros to add to a write that ends at `endBytes`; `null` if it fits into reserved space, or is not small. */
  #zerosBehind(endBytes: number): Uint8Array | null {
    if (endBytes <= this.#sizeBytes || endBytes - this.#durableBytes > smallBytesMax) return null;
    return zeros.subarray(0, roomBytes - (endBytes % roomBytes));
  }
}

/** Space is reserved up to the next multiple of this. */
const roomBytes = 64 * 1024;
const zeros = new Uint8Array(roomBytes);
/** Larger writes reserve no space, since the next one would not fit into it. */
const smallBytesMax = 16 * 1024;

/** Writes all pieces one after the other. Repeats the call if the operating system writes only a part. */
export function writeAll(file: number, pieces: readonly Uint8Array[], position: number, done: OnDone): void {
  const sizeBytes = pieces.reduce((sum, { length }) => sum + length, 0);
  const proceed = (error: Error | null, writtenBytes: number): void => {
    if (error !== null) done(error);
    else if (writtenBytes === sizeBytes) done(null);
    else if (writtenBytes === 0) done(new Error("the operating system wrote none of the bytes"));
    else writeAll(file, withoutFirst(pieces, writtenBytes), position + writtenBytes, done);
  };
  const [only] = pieces;
  if (only === undefined) process.nextTick(done, null);
  else if (pieces.length === 1) fs.write(file, only, 0, only.length, position, proceed);
  else fs.writev(file, pieces, position, proceed);
}

/** Opens a file. A new file is readable by this user only. */
export function openFile(path: string, flags: number): Promise<number> {
  return promisify(fs.open)(path, flags, 0o600);
}

/** Closes a file of `openFile`. */
export const closeFile: (file: number) => Promise<void> = promisify(fs.close);

function withoutFirst(pieces: readonly Uint8Array[], bytes: number): readonly Uint8Array[] {
  let left = bytes;
  return pieces.flatMap((piece) => {
    const skipped = Math.min(left, piece.length);
    left -= skipped;
    return skipped === piece.length ? [] : [piece.subarray(skipped)];
  });
}
