/** Splits the bytes that a client sends into frames. */

import { FrameSplitter } from "../frames.ts";

/** What the received bytes contain. */
export type Received =
  | { readonly kind: "frames"; readonly frames: readonly Uint8Array[] }
  /** The first four bytes are letters: a command such as `ruok`, for people and scripts. */
  | { readonly kind: "word"; readonly word: string }
  /** A frame with an impossible length. The connection must be closed. */
  | { readonly kind: "malformed" };

/** The received bytes of one connection. */
export class FrameBuffer {
  readonly #splitter: FrameSplitter;
  /** Whether a frame was complete. Never reset. */
  #hasFrame = false;

  /** `bytesMax`: the maximum length of a frame, below a billion. */
  constructor(bytesMax: number) {
    this.#splitter = new FrameSplitter(bytesMax);
  }

  /** Adds received bytes and returns the frames that are now complete. */
  add(chunk: Uint8Array): Received {
    const frames = this.#splitter.add(chunk);
    this.#hasFrame ||= frames.length > 0;
    const length = this.#splitter.refusedLength;
    if (length === null) return { kind: "frames", frames };
    // Four letters are always refused as a length: as a number, they exceed a billion.
    const word = String.fromCharCode(...[24, 16, 8, 0].map((shift) => (length >>> shift) & 0xff));
    return !this.#hasFrame && /^[a-z]{4}$/.test(word) ? { kind: "word", word } : { kind: "malformed" };
  }
}
