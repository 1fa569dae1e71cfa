/** Converts between binary strings, which have one character for each byte, and their form in the log. */

import { isBase64 } from "../../base64.ts";
import { isObject, type Json } from "../../json.ts";
import { asciiOf } from "../../utf8.ts";

/** Bytes in the log: printable ASCII as it is, anything else in base64. */
export type Bytes = string | { readonly base64: string };

/** The most bytes in one `Bytes`. Longer strings are stored in pieces. */
export const pieceBytes = 15_000;

const unprintable = /[^ -~]/;

/** Whether a value is `Bytes` of the permitted length. */
export function isBytes(value: Json | undefined): boolean {
  if (typeof value === "string") return value.length <= pieceBytes && !unprintable.test(value);
  if (!isObject(value) || Object.keys(value).length !== 1) return false;
  const { base64 } = value;
  return typeof base64 === "string" && (base64.length / 4) * 3 <= pieceBytes && isBase64(base64);
}

/** Encodes a binary string of at most `pieceBytes`. */
export function encodeBytes(text: string): Bytes {
  if (!unprintable.test(text)) return text;
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at += 1) bytes[at] = text.charCodeAt(at);
  return { base64: bytes.toBase64() };
}

/** Decodes bytes that have passed `isBytes`. */
export function decodeBytes(bytes: Bytes): string {
  return typeof bytes === "string" ? bytes : asciiOf(Uint8Array.fromBase64(bytes.base64));
}
