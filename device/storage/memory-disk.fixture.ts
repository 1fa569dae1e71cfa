/** A disk in memory for tests. Writes are durable immediately; operations complete when the test calls `step`. */

import { joinBytes } from "../bytes.ts";
import type { DiskError, Done, SegmentDisk } from "./disk.ts";

/** A disk in memory for one test. */
export class MemoryDisk implements SegmentDisk {
  /** The files, which tests may change directly. */
  readonly files = new Map<string, Uint8Array>();
  /** The write operations in order: `append log-…`, `flush log-…`, … */
  readonly journal: string[] = [];
  /** The error of the next flushes, replacements and removals, or `null`. */
  error: DiskError | null = null;
  #waiting: (() => void)[] = [];

  /** Copies the disk with its files. */
  copy(): MemoryDisk {
    const copy = new MemoryDisk();
    for (const [name, bytes] of this.files) copy.files.set(name, bytes.slice());
    return copy;
  }

  /** Completes the pending operations. Operations that their callbacks start wait for the next step. */
  step(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const completion of waiting) completion();
  }

  /** Completes operations until none is pending. */
  settle(): void {
    while (this.#waiting.length > 0) this.step();
  }

  list(done: Done<readonly string[]>): void {
    this.#waiting.push(() => done({ ok: true, value: [...this.files.keys()].sort() }));
  }

  read(file: string, done: Done<Uint8Array>): void {
    this.readPart(file, 0, Number.POSITIVE_INFINITY, done);
  }

  readPart(file: string, position: number, lengthBytes: number, done: Done<Uint8Array>): void {
    this.#waiting.push(() => {
      const bytes = this.files.get(file);
      done(bytes === undefined ? missing(file) : { ok: true, value: bytes.slice(position, position + lengthBytes) });
    });
  }

  append(file: string, bytes: Uint8Array): void {
    this.journal.push(`append ${file}`);
    this.files.set(file, joinBytes([this.files.get(file) ?? new Uint8Array(0), bytes]));
  }

  flush(file: string, done: Done<null>): void {
    this.journal.push(`flush ${file}`);
    const found = this.files.has(file);
    this.#change(() => {}, found ? done : () => done(missing(file)));
  }

  replace(file: string, bytes: Uint8Array, done: Done<null>): void {
    this.journal.push(`replace ${file}`);
    this.#change(() => this.files.set(file, bytes.slice()), done);
  }

  truncate(file: string, lengthBytes: number, done: Done<null>): void {
    const bytes = this.files.get(file);
    if (bytes === undefined) this.#waiting.push(() => done(missing(file)));
    else this.#change(() => this.files.set(file, bytes.slice(0, lengthBytes)), done);
  }

  remove(file: string, done: Done<null>): void {
    this.journal.push(`remove ${file}`);
    this.#change(() => this.files.delete(file), done);
  }

  #change(change: () => void, done: Done<null>): void {
    this.#waiting.push(() => {
      if (this.error === null) change();
      done(this.error === null ? { ok: true, value: null } : { ok: false, error: this.error });
    });
  }
}

function missing(file: string): { ok: false; error: DiskError } {
  return { ok: false, error: { kind: "missing", message: `There is no file ${file}.` } };
}
