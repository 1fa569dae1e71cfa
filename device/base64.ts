/** Base64, for bytes in the log. */

import { asciiOf } from "./utf8.ts";

const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const pattern = /^[A-Za-z0-9+/]*={0,2}$/;
const padding = "=".charCodeAt(0);

/** The value of each character, by its code. */
const sextets = new Uint8Array(128);
for (let value = 0; value < alphabet.length; value += 1) sextets[alphabet.charCodeAt(value)] = value;

/** Whether a text is base64 with padding. */
export function isBase64(text: string): boolean {
  return text.length % 4 === 0 && pattern.test(text);
}

/** Encodes bytes, with padding. */
export function encodeBase64(bytes: Uint8Array): string {
  const codes = new Uint8Array(4 * Math.ceil(bytes.length / 3));
  for (let at = 0, to = 0; at < bytes.length; at += 3, to += 4) {
    const left = bytes.length - at;
    const bits = ((bytes[at] ?? 0) << 16) | ((bytes[at + 1] ?? 0) << 8) | (bytes[at + 2] ?? 0);
    codes[to] = alphabet.charCodeAt(bits >> 18);
    codes[to + 1] = alphabet.charCodeAt((bits >> 12) & 63);
    codes[to + 2] = left > 1 ? alphabet.charCodeAt((bits >> 6) & 63) : padding;
    codes[to + 3] = left > 2 ? alphabet.charCodeAt(bits & 63) : padding;
  }
  return asciiOf(codes);
}

/** Decodes a text that has passed `isBase64`. */
export function decodeBase64(text: string): Uint8Array {
  const bytes = new Uint8Array((text.length / 4) * 3 - (text.endsWith("==") ? 2 : Number(text.endsWith("="))));
  decodeBase64Into(text, bytes, 0);
  return bytes;
}

/** Like `decodeBase64`, but writes to `target`, which must have room. */
export function decodeBase64Into(text: string, target: Uint8Array, start: number): void {
  const sextet = (place: number): number => sextets[text.charCodeAt(place)] ?? 0;
  for (let from = 0, at = start; from < text.length; from += 4, at += 3) {
    const bits = (sextet(from) << 18) | (sextet(from + 1) << 12) | (sextet(from + 2) << 6) | sextet(from + 3);
    target[at] = bits >> 16;
    if (text[from + 2] !== "=") target[at + 1] = bits >> 8;
    if (text[from + 3] !== "=") target[at + 2] = bits;
  }
}
