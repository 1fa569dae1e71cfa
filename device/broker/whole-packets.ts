/** Splits a stream of bytes at the ends of MQTT packets, and rejects a packet by its header before it is buffered. */

/**
 * `tooLong`: a packet's header announces more bytes than allowed; `malformed`: the header has no valid length, or the
 * first packet is not a CONNECT. That check stops web pages: a browser can send any bytes in an HTTP request, except at
 * its start.
 */
export type PacketProblem = "tooLong" | "malformed";

/** MQTT 3.1.1, §3.1.1. */
const connectHeader = 0x10;
const lengthBytesMax = 4;
const partialPiecesMax = 256;

/** Collects the packets that one connection receives (MQTT 3.1.1, §2.2.3). */
export class WholePackets {
  /** How many packets began in the bytes last taken. */
  count = 0;
  readonly #firstBytesMax: number;
  readonly #bytesMax: number;
  #isFirst = true;
  /** The length of the current packet's body, while its header is incomplete; otherwise `null`. */
  #header: { length: number; lengthBytes: number } | null = null;
  /** Bytes of the current packet's body that have not been received yet. */
  #missing = 0;
  /** The beginning of a packet whose end has not been received yet. */
  #partial: Buffer[] = [];

  /** A connection's first packet is the CONNECT packet, which has a smaller limit. */
  constructor(firstBytesMax: number, bytesMax: number) {
    this.#firstBytesMax = firstBytesMax;
    this.#bytesMax = bytesMax;
  }

  /** Takes the next bytes received. Returns the packets that they complete, if any, or why to close the connection. */
  take(bytes: Buffer): Buffer | null | PacketProblem {
    let wholeBytes = 0;
    this.count = 0;
    for (let at = 0; at < bytes.length;) {
      if (this.#missing > 0) {
        const taken = Math.min(this.#missing, bytes.length - at);
        this.#missing -= taken;
        at += taken;
      } else {
        const problem = this.#takeHeaderByte(bytes[at] ?? 0);
        if (problem !== null) return problem;
        at += 1;
      }
      if (this.#header === null && this.#missing === 0) wholeBytes = at;
    }
    const packets = wholeBytes === 0 ? null : this.#complete(bytes.subarray(0, wholeBytes));
    if (wholeBytes < bytes.length) this.#partial.push(bytes.subarray(wholeBytes));
    // A sender that splits a packet into single bytes must not cost a Buffer for each of them.
    if (this.#partial.length > partialPiecesMax) this.#partial = [Buffer.concat(this.#partial)];
    return packets;
  }

  #takeHeaderByte(byte: number): PacketProblem | null {
    const header = this.#header;
    if (header === null) {
      this.#header = { length: 0, lengthBytes: 0 };
      this.count += 1;
      return this.#isFirst && byte !== connectHeader ? "malformed" : null;
    }
    // Each byte holds seven bits, the lowest first; the eighth bit is set if another byte follows.
    header.length += (byte & 0x7f) * 128 ** header.lengthBytes;
    header.lengthBytes += 1;
    if ((byte & 0x80) !== 0) return header.lengthBytes < lengthBytesMax ? null : "malformed";
    if (header.length > (this.#isFirst ? this.#firstBytesMax : this.#bytesMax)) return "tooLong";
    this.#missing = header.length;
    this.#header = null;
    this.#isFirst = false;
    return null;
  }

  #complete(last: Buffer): Buffer {
    return this.#partial.length === 0 ? last : Buffer.concat([...this.#partial.splice(0), last]);
  }
}
