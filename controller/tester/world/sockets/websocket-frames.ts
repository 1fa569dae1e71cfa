/** Splits one direction of a WebSocket connection into frames (RFC 6455, section 5.2). Bytes are strings with one character for each. */

/** `name` is its kind in words. The payload is unmasked, but not decompressed. */
export type Frame = { readonly name: string; readonly payload: string };

const namesByOpcode: Readonly<Record<number, string>> = {
  0: "message, continued",
  1: "message",
  2: "message",
  8: "close",
  9: "ping",
  10: "pong",
};

/** The bytes of an extended length, by the value of the short one. */
const extendedBytes: Readonly<Record<number, number>> = { 126: 2, 127: 8 };

/** Reads the frames of one end. */
export class FrameReader {
  #buffer = "";

  /** Takes the next bytes, and returns the frames that they complete. */
  read(data: string): readonly Frame[] {
    this.#buffer += data;
    const frames: Frame[] = [];
    for (let frame = this.#takeFrame(); frame !== null; frame = this.#takeFrame()) frames.push(frame);
    return frames;
  }

  #takeFrame(): Frame | null {
    const buffer = this.#buffer;
    const byteAt = (at: number): number => buffer.charCodeAt(at) || 0;
    const shortLength = byteAt(1) & 0x7f;
    const maskAt = 2 + (extendedBytes[shortLength] ?? 0);
    const isMasked = byteAt(1) >= 0x80;
    const payloadAt = maskAt + (isMasked ? 4 : 0);
    let length = maskAt === 2 ? shortLength : 0;
    for (let at = 2; at < maskAt; at += 1) length = length * 256 + byteAt(at);
    if (buffer.length < payloadAt + length) return null;
    this.#buffer = buffer.slice(payloadAt + length);
    const sent = buffer.slice(payloadAt, payloadAt + length);
    const unmask = (byte: string, at: number) => String.fromCharCode(byte.charCodeAt(0) ^ byteAt(maskAt + (at % 4)));
    return {
      name: namesByOpcode[byteAt(0) & 0x0f] ?? "frame",
      payload: isMasked ? Array.from(sent, unmask).join("") : sent,
    };
  }
}
