/** Received bytes, read as lines and as texts of a known length. Each byte is read once, however the bytes are split. */

import { textOf } from "./binary.ts";

const carriageReturn = 0x0d;
const lineFeed = 0x0a;
const none: Uint8Array = new Uint8Array(0);

/** Pieces are joined in groups of this size, so that bytes that arrive one by one need little memory. */
const groupSize = 64;

/** The unread bytes of one connection. A read that returns `null` must be repeated when further bytes have arrived. */
export class Input {
  #chunk = none;
  #at = 0;
  /** The chunks after `#chunk`: the next one is the last of `#older`, or else the first of `#newer`. */
  #older: Uint8Array[] = [];
  #newer: Uint8Array[] = [];
  #laterBytes = 0;
  /** The beginning of an unfinished read: joined groups, then single pieces. Empty after each finished read. */
  #groups: string[] = [];
  #pieces: string[] = [];
  #begunBytes = 0;

  /** The bytes that no read has seen yet. */
  get unreadBytes(): number {
    return this.#chunk.length - this.#at + this.#laterBytes;
  }

  /** The bytes that the unfinished read has collected. */
  get begunBytes(): number {
    return this.#begunBytes;
  }

  /** Adds received bytes, which must not change afterwards. */
  add(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.#newer.push(bytes);
    this.#laterBytes += bytes.length;
  }

  /** Reads a line with its line feed. A line without one in its first `bytesMax` bytes is returned up to there. */
  line(bytesMax: number): string | null {
    while (this.#hasBytes()) {
      const limit = Math.min(this.#chunk.length, this.#at + bytesMax - this.#begunBytes);
      let end = this.#at;
      while (end < limit && this.#chunk[end] !== lineFeed) end += 1;
      if (end < limit) return this.#finish(end + 1);
      if (this.#begunBytes + end - this.#at === bytesMax) return this.#finish(end);
      this.#keepChunk();
    }
    return null;
  }

  /** Reads `count` bytes. */
  text(count: number): string | null {
    if (count === 0) return "";
    while (this.#hasBytes()) {
      const end = this.#at + count - this.#begunBytes;
      if (end <= this.#chunk.length) return this.#finish(end);
      this.#keepChunk();
    }
    return null;
  }

  /** A shortcut for `line`: reads `prefix`, a number from 1 to a billion and CR LF if one chunk has them, or returns 0. */
  header(prefix: number): number {
    if (this.#begunBytes > 0 || !this.#hasBytes()) return 0;
    const chunk = this.#chunk;
    if (chunk[this.#at] !== prefix) return 0;
    const limit = Math.min(chunk.length - 2, this.#at + 10);
    let value = 0;
    let at = this.#at + 1;
    for (; at < limit; at += 1) {
      const digit = (chunk[at] ?? 0) - 0x30;
      if (digit < (value === 0 ? 1 : 0) || digit > 9) break;
      value = 10 * value + digit;
    }
    if (value === 0 || chunk[at] !== carriageReturn || chunk[at + 1] !== lineFeed) return 0;
    this.#at = at + 2;
    return value;
  }

  /** Reads two bytes, and returns whether they are CR LF. */
  lineBreak(): boolean | null {
    if (this.#chunk[this.#at] === carriageReturn && this.#chunk[this.#at + 1] === lineFeed) {
      this.#at += 2;
      return true;
    }
    const text = this.text(2);
    return text === null ? null : text === "\r\n";
  }

  #hasBytes(): boolean {
    if (this.#at < this.#chunk.length) return true;
    if (this.#older.length === 0) [this.#older, this.#newer] = [this.#newer.reverse(), this.#older];
    this.#chunk = this.#older.pop() ?? none;
    this.#at = 0;
    this.#laterBytes -= this.#chunk.length;
    return this.#chunk.length > 0;
  }

  #keepChunk(): void {
    this.#pieces.push(textOf(this.#chunk, this.#at));
    this.#begunBytes += this.#chunk.length - this.#at;
    this.#at = this.#chunk.length;
    if (this.#pieces.length < groupSize) return;
    this.#groups.push(this.#pieces.join(""));
    this.#pieces = [];
  }

  #finish(end: number): string {
    const last = textOf(this.#chunk, this.#at, end);
    this.#at = end;
    if (this.#begunBytes === 0) return last;
    const text = this.#groups.concat(this.#pieces, last).join("");
    this.#groups = [];
    this.#pieces = [];
    this.#begunBytes = 0;
    return text;
  }
}
