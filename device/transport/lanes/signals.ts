/**
 * The payloads by which a lane paces itself. They share the topic of its other payloads.
 *
 *     {"v":6,"mark":81920}                              asks for a receipt
 *     {"v":6,"mark":98304,"at":0,"size":1400000}        the same; after a line feed follows a piece of a larger payload
 *     {"v":6,"receipt":98304}                           all that was sent up to this mark has arrived, or is lost
 *
 * A mark counts the bytes that the lane has sent. The checksum of the larger payload covers its pieces.
 *
 * Marks and receipts also ride on Raft's payloads, as `sent` and `receipt`. While those suffice, a lane sends no signal.
 */

import { joinBytes } from "../../bytes.ts";
import { asciiOf } from "../../utf8.ts";
import { type Decoded, dropped } from "../decoded.ts";
import { Fields, parseObject } from "../fields.ts";
import { validated } from "../payload.ts";
import { peerBytesMax } from "../peer-codec.ts";

/** The first line of such a payload, or a field of another one. */
export type Signal = { readonly receipt: number } | { readonly mark: number } | { readonly sent: number } | PieceHead;

/** The place of a piece in its payload, and the size of that. */
type PieceHead = { readonly mark: number; readonly at: number; readonly size: number };

const opening = '{"v":6,';
const lineBytesMax = 128;

/** Encodes the first line, with its line feed. */
export function encodeSignal(signal: Signal): string {
  return `${opening}${JSON.stringify(signal).slice(1)}\n`;
}

/** Whether a payload begins like a signal. */
export function isSignal(payload: Uint8Array): boolean {
  for (let at = 0; at < opening.length; at += 1) if (payload[at] !== opening.charCodeAt(at)) return false;
  return true;
}

/** Reads the signals of one lane, and joins its pieces. A payload with a missing piece is lost. */
export class SignalReader {
  /** The beginning of a payload. Empty between two payloads. */
  #pieces: Uint8Array[] = [];
  #bytes = 0;

  /** Returns the signal, and the payload that it completes, if any. */
  read(payload: Uint8Array): Decoded<{ readonly signal: Signal; readonly whole: Uint8Array | null }> {
    const end = payload.subarray(0, lineBytesMax).indexOf(0x0a);
    const head = end === -1 ? null : parseObject(asciiOf(payload.subarray(0, end)));
    if (head === null) return dropped("malformed", "a signal must begin with a short line of JSON");
    const fields = new Fields(head);
    if (fields.has("receipt")) return validated(fields, { signal: { receipt: fields.whole("receipt") }, whole: null });
    const mark = fields.whole("mark");
    if (!fields.has("size")) return validated(fields, { signal: { mark }, whole: null });
    const signal = { mark, at: fields.whole("at"), size: fields.whole("size") };
    const piece = payload.subarray(end + 1);
    const fits = piece.length > 0 && signal.at + piece.length <= signal.size && signal.size <= peerBytesMax;
    if (!fits) fields.fail("size", `at most ${peerBytesMax}, and enough for the piece`);
    return validated(fields, { signal, whole: fields.problem === null ? this.#add(signal, piece) : null });
  }

  #add({ at, size }: PieceHead, piece: Uint8Array): Uint8Array | null {
    if (at === 0) this.#clear();
    if (at !== this.#bytes) return null;
    this.#pieces.push(piece);
    this.#bytes += piece.length;
    if (this.#bytes < size) return null;
    const whole = joinBytes(this.#pieces);
    this.#clear();
    return whole;
  }

  #clear(): void {
    this.#pieces = [];
    this.#bytes = 0;
  }
}
