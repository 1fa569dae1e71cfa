/** A disk in memory that can lose power, fill up and rot. Operations complete in order, when the test calls `step`. */

import { joinBytes } from "../../bytes.ts";
import { readAscii } from "../../storage/ascii.ts";
import { success } from "../../storage/disk.ts";
import type { DiskResult, Done, SegmentDisk } from "../../storage/index.ts";

type File = { bytes: Uint8Array; durableBytes: number };

const full = { ok: false, error: { kind: "full", message: "The disk is full." } } as const;

/** One board's disk. It outlasts the board's process. */
export class PowerDisk implements SegmentDisk {
  readonly files = new Map<string, File>();
  isFull = false;
  #waiting: (() => void)[] = [];

  /** Completes the pending operations, and returns whether there were any. */
  step(): boolean {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const complete of waiting) complete();
    return waiting.length > 0;
  }

  settle(): void {
    while (this.#waiting.length > 0) this.step();
  }

  cutPower(keep: (unflushedBytes: number) => number): void {
    this.#waiting = [];
    for (const file of this.files.values())
      shorten(file, file.durableBytes + keep(file.bytes.length - file.durableBytes));
  }

  /** Changes a byte of a text in each file that contains it. */
  damage(text: string): void {
    for (const { bytes } of this.files.values()) {
      const at = readAscii(bytes, 0, bytes.length).indexOf(text);
      if (at >= 0) bytes[at] = 0;
    }
  }

  list(done: Done<readonly string[]>): void {
    this.#waiting.push(() => done({ ok: true, value: [...this.files.keys()].sort() }));
  }

  read(name: string, done: Done<Uint8Array>): void {
    this.readPart(name, 0, Infinity, done);
  }

  readPart(name: string, position: number, lengthBytes: number, done: Done<Uint8Array>): void {
    this.#use(name, done, ({ bytes }) => ({ ok: true, value: bytes.slice(position, position + lengthBytes) }));
  }

  append(name: string, bytes: Uint8Array): void {
    const file = this.files.get(name) ?? { bytes: new Uint8Array(0), durableBytes: 0 };
    file.bytes = joinBytes([file.bytes, bytes]);
    this.files.set(name, file);
  }

  flush(name: string, done: Done<null>): void {
    const lengthBytes = this.files.get(name)?.bytes.length ?? 0;
    this.#use(name, done, (file) => {
      if (this.isFull) return full;
      file.durableBytes = lengthBytes;
      return success;
    });
  }

  truncate(name: string, lengthBytes: number, done: Done<null>): void {
    this.#use(name, done, (file) => {
      shorten(file, lengthBytes);
      return success;
    });
  }

  replace(name: string, bytes: Uint8Array, done: Done<null>): void {
    this.#waiting.push(() => {
      if (!this.isFull) this.files.set(name, { bytes: bytes.slice(), durableBytes: bytes.length });
      done(this.isFull ? full : success);
    });
  }

  remove(name: string, done: Done<null>): void {
    this.#waiting.push(() => {
      this.files.delete(name);
      done(success);
    });
  }

  #use<Value>(name: string, done: Done<Value>, operation: (file: File) => DiskResult<Value>): void {
    this.#waiting.push(() => {
      const file = this.files.get(name);
      done(
        file === undefined
          ? { ok: false, error: { kind: "missing", message: `There is no file ${name}.` } }
          : operation(file),
      );
    });
  }
}

function shorten(file: File, lengthBytes: number): void {
  file.bytes = file.bytes.slice(0, lengthBytes);
  file.durableBytes = file.bytes.length;
}
