/** Reads big-endian numbers and varints from bytes that are not trusted. */

import { int64At, viewOf } from "./bytes.ts";

/**
 * A cursor over bytes. After the first impossible read it yields only zeros and sets `isMalformed`, so that callers can
 * read all fields and check once at the end.
 */
export class ByteReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #at = 0;
  #isMalformed = false;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = viewOf(bytes);
  }

  /** Whether a field was missing or impossible. Never reset. */
  get isMalformed(): boolean {
    return this.#isMalformed;
  }

  /** The number of bytes read. */
  get position(): number {
    return this.#at;
  }

  /** The number of bytes not read yet. */
  get left(): number {
    return this.#bytes.length - this.#at;
  }

  /** Marks the bytes as malformed, and skips the rest. */
  fail(): void {
    this.#isMalformed = true;
    this.#at = this.#bytes.length;
  }

  int8(): number {
    return this.discard(1) ? this.#view.getInt8(this.#at - 1) : 0;
  }

  int16(): number {
    return this.discard(2) ? this.#view.getInt16(this.#at - 2) : 0;
  }

  int32(): number {
    return this.discard(4) ? this.#view.getInt32(this.#at - 4) : 0;
  }

  /** Values beyond 2^53 lose their lowest bits. */
  int64(): number {
    return this.discard(8) ? int64At(this.#view, this.#at - 8) : 0;
  }

  /** An unsigned varint of up to 64 bits: seven bits in each byte, lowest first. Exact up to 2^53. */
  unsignedVarint(): number {
    let value = 0;
    for (let count = 0, factor = 1; count < varintBytesMax; count += 1, factor *= 128) {
      const byte = this.int8();
      value += (byte & 0x7f) * factor;
      if (byte >= 0) return value;
    }
    this.fail();
    return 0;
  }

  /** A varint with its sign in the lowest bit (zigzag). Exact up to 2^52. */
  varint(): number {
    const value = this.unsignedVarint();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }

  /** The next `length` bytes, as a view. */
  bytes(length: number): Uint8Array {
    return this.discard(length) ? this.#bytes.subarray(this.#at - length, this.#at) : new Uint8Array(0);
  }

  /** Advances by `length` bytes. Returns whether that many were left. */
  discard(length: number): boolean {
    const isPossible = length >= 0 && length <= this.left;
    if (isPossible) this.#at += length;
    else this.fail();
    return isPossible;
  }
}

const varintBytesMax = 10;
