/** Splits the bytes of a connection into frames: an int32 length, then that many bytes. */

import { viewOf } from "../bytes.ts";

const lengthBytes = 4;
const nothing = new Uint8Array(0);

/**
 * The received bytes of one connection. It holds only an incomplete frame, in at most twice the memory of what has
 * arrived: neither a declared length nor many tiny chunks cost more.
 */
export class FrameSplitter {
  readonly #bytesMax: number;
  /** Its first `#filled` bytes are the start of a frame, with the length. Replaced after each frame, never reused. */
  #partial = nothing;
  #filled = 0;
  #refusedLength: number | null = null;

  /** `bytesMax`: the maximum length of a frame. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** A declared length that is negative or above the limit; otherwise `null`. Then the connection must close. */
  get refusedLength(): number | null {
    return this.#refusedLength;
  }

  /** The memory that the incomplete frame takes. */
  get heldBytes(): number {
    return this.#partial.length;
  }

  /** Returns the frames that `chunk` completes, without their lengths. They may be views into it. */
  add(chunk: Uint8Array): Uint8Array[] {
    const frames: Uint8Array[] = [];
    let rest = chunk;
    while (rest.length > 0 && this.#refusedLength === null) {
      const size = this.#filled === 0 ? this.#sizeOf(rest, rest.length) : this.#sizeOf(this.#partial, this.#filled);
      if (this.#refusedLength !== null) break;
      const piece = rest.subarray(0, size - this.#filled);
      rest = rest.subarray(piece.length);
      const frame = piece.length === size ? piece : this.#collect(piece, size);
      if (frame !== null) frames.push(frame.subarray(lengthBytes));
    }
    return frames;
  }

  /** Frees the incomplete frame, when the connection has closed. */
  close(): void {
    free(this.#partial);
    this.#partial = nothing;
    this.#filled = 0;
  }

  /** Appends to the incomplete frame, and returns it if it is complete. */
  #collect(piece: Uint8Array, size: number): Uint8Array | null {
    const filled = this.#filled + piece.length;
    if (filled > this.#partial.length) {
      const grown = new Uint8Array(Math.min(size, 2 * filled));
      grown.set(this.#partial);
      free(this.#partial);
      this.#partial = grown;
    }
    const frame = this.#partial;
    frame.set(piece, this.#filled);
    this.#filled = filled;
    if (filled < this.#sizeOf(frame, filled)) return null;
    this.#partial = nothing;
    this.#filled = 0;
    return frame;
  }

  /** The size of a frame with its length; while the length is incomplete, the size of the length. Checks the limit. */
  #sizeOf(start: Uint8Array, filled: number): number {
    if (filled < lengthBytes) return lengthBytes;
    const length = viewOf(start).getInt32(0);
    if (length >= 0 && length <= this.#bytesMax) return lengthBytes + length;
    this.#refusedLength = length;
    return Number.POSITIVE_INFINITY;
  }
}

/**
 * Releases the memory of `bytes` at once. Nothing else may refer to it. Left to the collector, the buffers of frames that
 * clients never finish gather to several times a board's limit for them.
 */
function free(bytes: Uint8Array<ArrayBuffer>): void {
  if (bytes !== nothing) bytes.buffer.transfer(0);
}
