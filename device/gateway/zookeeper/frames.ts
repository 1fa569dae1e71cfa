/** Splits the bytes that a client sends into frames. */

import { joinBytes, viewOf } from "../../bytes.ts";

/** What the received bytes contain. */
export type Received =
  | { readonly kind: "frames"; readonly frames: readonly Uint8Array[] }
  /** The first four bytes are letters: a command such as `ruok`, for people and scripts. */
  | { readonly kind: "word"; readonly word: string }
  /** A frame with an impossible length. The connection must be closed. */
  | { readonly kind: "malformed" };

/** The received bytes of one connection. */
export class FrameBuffer {
  readonly #bytesMax: number;
  #chunks: Uint8Array[] = [];
  #length = 0;
  #isFirst = true;

  /** `bytesMax`: the maximum length of a frame. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Adds received bytes and returns the frames that are now complete. */
  add(chunk: Uint8Array): Received {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
    const frames: Uint8Array[] = [];
    while (this.#length >= 4) {
      const bytes = this.#peek(4);
      const length = viewOf(bytes).getInt32(0);
      if (this.#isFirst && isWord(bytes)) return { kind: "word", word: String.fromCharCode(...bytes.subarray(0, 4)) };
      if (length < 0 || length > this.#bytesMax) return { kind: "malformed" };
      if (this.#length < 4 + length) break;
      frames.push(this.#take(4 + length).subarray(4));
      this.#isFirst = false;
    }
    return { kind: "frames", frames };
  }

  /** Returns at least `count` contiguous bytes from the start. */
  #peek(count: number): Uint8Array {
    const [first] = this.#chunks;
    if (first !== undefined && first.length >= count) return first;
    const joined = joinBytes(this.#chunks);
    this.#chunks = [joined];
    return joined;
  }

  #take(count: number): Uint8Array {
    const bytes = this.#peek(count);
    if (bytes.length > count) this.#chunks[0] = bytes.subarray(count);
    else this.#chunks.shift();
    this.#length -= count;
    return bytes.subarray(0, count);
  }
}

/** Four letters cannot be mistaken for a frame length: as a number, they exceed a billion. */
function isWord(bytes: Uint8Array): boolean {
  return bytes.subarray(0, 4).every((byte) => byte >= 0x61 && byte <= 0x7a);
}
