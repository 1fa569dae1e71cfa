/** The result of an encoder. It has bytes, not strings: a large one must reach the limit of scripts, not that of the thread's heap. */

import { checkHeap } from "./wasm.ts";

/** A buffer that grows. */
export class Output {
  length = 0;
  #buffer = Buffer.alloc(256);

  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.length);
  }

  addByte(byte: number): void {
    this.#reserve(1);
    this.#buffer[this.length++] = byte;
  }

  /** Appends zeros, and returns them to be filled. */
  add(count: number): Buffer {
    this.#reserve(count);
    this.length += count;
    return this.#buffer.subarray(this.length - count, this.length);
  }

  #reserve(count: number): void {
    while (this.length + count > this.#buffer.length) {
      checkHeap(4 * this.#buffer.length);
      this.#buffer = Buffer.concat([this.#buffer], 2 * this.#buffer.length);
    }
  }
}
