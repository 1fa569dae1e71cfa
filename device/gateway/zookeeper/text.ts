/** Converts between bytes and the encoding of node data in the log. */

import type { NodeData } from "../../machine/tree/index.ts";
import { asciiOf } from "../../utf8.ts";

const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

const padding = "=".charCodeAt(0);

/** The value of each character of base64, by its code. */
const sextets = new Uint8Array(128);
for (let value = 0; value < alphabet.length; value += 1) sextets[alphabet.charCodeAt(value)] = value;

/**
 * Converts received data: printable ASCII to text, anything else to base64. Text with many quotes also becomes base64,
 * since each quote takes two characters in the log. So data never grows by more than a third.
 */
export function dataOf(bytes: Uint8Array): NodeData {
  return isShortAsText(bytes) ? asciiOf(bytes) : { base64: encodeBase64(bytes) };
}

/** Writes data as bytes to `target`, which must have room for them. */
export function writeData(data: Exclude<NodeData, null>, target: Uint8Array, at: number): void {
  if (typeof data === "string") for (let i = 0; i < data.length; i += 1) target[at + i] = data.charCodeAt(i);
  else decodeBase64(data.base64, target, at);
}

/** Encodes bytes in base64. */
export function encodeBase64(bytes: Uint8Array): string {
  const parts: string[] = [];
  // A chunk whose length is a multiple of three needs no padding.
  for (let at = 0; at < bytes.length; at += 3 * 1_024) parts.push(encodeChunk(bytes.subarray(at, at + 3 * 1_024)));
  return parts.join("");
}

function isShortAsText(bytes: Uint8Array): boolean {
  let escaped = 0;
  for (let at = 0; at < bytes.length; at += 1) {
    const byte = bytes[at] ?? 0;
    if (byte > 0x7e || (byte < 0x20 && byte !== 0x0a)) return false;
    if (byte === 0x0a || byte === 0x22 || byte === 0x5c) escaped += 1;
  }
  return 3 * escaped <= bytes.length;
}

function encodeChunk(bytes: Uint8Array): string {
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

function decodeBase64(text: string, target: Uint8Array, start: number): void {
  const sextet = (place: number): number => sextets[text.charCodeAt(place)] ?? 0;
  let at = start;
  for (let i = 0; i < text.length; i += 4) {
    const bits = (sextet(i) << 18) | (sextet(i + 1) << 12) | (sextet(i + 2) << 6) | sextet(i + 3);
    target[at] = bits >> 16;
    if (text[i + 2] !== "=") target[at + 1] = bits >> 8;
    if (text[i + 3] !== "=") target[at + 2] = bits;
    at += 3;
  }
}
