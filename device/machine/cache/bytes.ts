/** Converts between binary strings, which have one character for each byte, and their form in the log. */

import { isObject, type Json } from "../../json.ts";

/** Bytes in the log: printable ASCII as it is, anything else in base64. */
export type Bytes = string | { readonly base64: string };

/** The most bytes in one `Bytes`. Longer strings are stored in pieces. */
export const pieceBytes = 15_000;

const unprintable = /[^ -~]/;
const base64Pattern = /^[A-Za-z0-9+/]*={0,2}$/;
const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const padding = "=".charCodeAt(0);

/** The value of each character of base64, by its code. */
const sextets = new Uint8Array(128);
for (let value = 0; value < alphabet.length; value += 1) sextets[alphabet.charCodeAt(value)] = value;

/** Whether a value is `Bytes` of the permitted length. */
export function isBytes(value: Json | undefined): boolean {
  if (typeof value === "string") return value.length <= pieceBytes && !unprintable.test(value);
  if (!isObject(value) || Object.keys(value).length !== 1) return false;
  const { base64 } = value;
  if (typeof base64 !== "string" || base64.length % 4 !== 0) return false;
  return (base64.length / 4) * 3 <= pieceBytes && base64Pattern.test(base64);
}

/** Encodes a binary string of at most `pieceBytes`. */
export function encodeBytes(text: string): Bytes {
  if (!unprintable.test(text)) return text;
  const codes: number[] = [];
  for (let at = 0; at < text.length; at += 3) {
    const left = text.length - at;
    const second = left > 1 ? text.charCodeAt(at + 1) : 0;
    const bits = (text.charCodeAt(at) << 16) | (second << 8) | (left > 2 ? text.charCodeAt(at + 2) : 0);
    codes.push(
      alphabet.charCodeAt(bits >> 18),
      alphabet.charCodeAt((bits >> 12) & 63),
      left > 1 ? alphabet.charCodeAt((bits >> 6) & 63) : padding,
      left > 2 ? alphabet.charCodeAt(bits & 63) : padding,
    );
  }
  return { base64: String.fromCharCode.apply(null, codes) };
}

/** Decodes bytes that have passed `isBytes`. */
export function decodeBytes(bytes: Bytes): string {
  if (typeof bytes === "string") return bytes;
  const { base64 } = bytes;
  const codes: number[] = [];
  for (let at = 0; at < base64.length; at += 4) {
    let bits = 0;
    for (let place = at; place < at + 4; place += 1) bits = (bits << 6) | (sextets[base64.charCodeAt(place)] ?? 0);
    codes.push(bits >> 16);
    if (base64.charCodeAt(at + 2) !== padding) codes.push((bits >> 8) & 255);
    if (base64.charCodeAt(at + 3) !== padding) codes.push(bits & 255);
  }
  return String.fromCharCode.apply(null, codes);
}
