/** Writes big-endian numbers and varints. */

import { joinBytes, setInt64, viewOf } from "./bytes.ts";

/** Collects bytes. Large arrays are copied only once, by `finish`, so they must not change until then. */
export class ByteWriter {
  /** What precedes the bytes of `#block` from `#start` to `#end`. */
  readonly #pieces: Uint8Array[] = [];
  #block = new Uint8Array(firstBlockBytes);
  #view = viewOf(this.#block);
  #start = 0;
  #end = 0;

  int8(value: number): void {
    this.#advance(1);
    this.#view.setInt8(this.#end - 1, value);
  }

  int16(value: number): void {
    this.#advance(2);
    this.#view.setInt16(this.#end - 2, value);
  }

  int32(value: number): void {
    this.#advance(4);
    this.#view.setInt32(this.#end - 4, value);
  }

  int64(value: number): void {
    this.#advance(8);
    setInt64(this.#view, this.#end - 8, value);
  }

  /** Seven bits in each byte, lowest first. */
  unsignedVarint(value: number): void {
    let rest = value;
    for (; rest >= 128; rest = Math.floor(rest / 128)) this.int8(0x80 | (rest % 128));
    this.int8(rest);
  }

  /** A varint with its sign in the lowest bit (zigzag). Exact up to 2^52. */
  varint(value: number): void {
    this.unsignedVarint(value < 0 ? -2 * value - 1 : 2 * value);
  }

  /** Writes bytes without their length. */
  bytes(value: Uint8Array): void {
    if (value.length > firstBlockBytes) {
      this.#endPiece();
      this.#pieces.push(value);
      return;
    }
    this.#advance(value.length);
    this.#block.set(value, this.#end - value.length);
  }

  /** Returns all that was written, in a new array. */
  finish(): Uint8Array {
    this.#endPiece();
    return joinBytes(this.#pieces);
  }

  #advance(length: number): void {
    if (this.#end + length > this.#block.length) {
      this.#endPiece();
      this.#block = new Uint8Array(Math.min(2 * this.#block.length, blockBytesMax));
      this.#view = viewOf(this.#block);
      this.#start = 0;
      this.#end = 0;
    }
    this.#end += length;
  }

  #endPiece(): void {
    this.#pieces.push(this.#block.subarray(this.#start, this.#end));
    this.#start = this.#end;
  }
}

const firstBlockBytes = 256;
const blockBytesMax = 64 * 1_024;
