/** Converts between text and bytes: UTF-8, and the encoding of node data in the log. */

import type { NodeData } from "../../machine/tree/index.ts";

const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

const padding = "=".charCodeAt(0);

/** The value of each character of base64, by its code. */
const sextets = new Uint8Array(128);
for (let value = 0; value < alphabet.length; value += 1) sextets[alphabet.charCodeAt(value)] = value;

/** The maximum number of characters per `String.fromCharCode` call, since each one is an argument. */
const chunk = 4_096;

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

/** Decodes UTF-8. Replaces invalid bytes. */
export function decodeUtf8(bytes: Uint8Array): string {
  if (!bytes.some((byte) => byte > 0x7f)) return asciiOf(bytes);
  let text = "";
  for (let at = 0; at < bytes.length; ) {
    const [point, length] = pointAt(bytes, at);
    text += String.fromCodePoint(point);
    at += length;
  }
  return text;
}

/** Encodes text in UTF-8. */
export function encodeUtf8(text: string): Uint8Array {
  const bytes: number[] = [];
  for (const character of text) {
    const point = character.codePointAt(0) ?? 0;
    if (point < 0x80) bytes.push(point);
    else if (point < 0x800) bytes.push(0xc0 | (point >> 6), tail(point));
    else if (point < 0x10000) bytes.push(0xe0 | (point >> 12), tail(point >> 6), tail(point));
    else bytes.push(0xf0 | (point >> 18), tail(point >> 12), tail(point >> 6), tail(point));
  }
  return Uint8Array.from(bytes);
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

function asciiOf(bytes: Uint8Array): string {
  if (bytes.length <= chunk) return chunkOf(bytes);
  const parts: string[] = [];
  for (let at = 0; at < bytes.length; at += chunk) parts.push(chunkOf(bytes.subarray(at, at + chunk)));
  return parts.join("");
}

/** Five times as fast as a call with spread arguments. */
function chunkOf(bytes: Uint8Array): string {
  return Reflect.apply(String.fromCharCode, undefined, bytes);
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
  return chunkOf(codes);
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

const replacement = 0xfffd;

/** The code point at a position, and its number of bytes. */
function pointAt(bytes: Uint8Array, at: number): readonly [point: number, length: number] {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return [first, 1];
  const length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  if (first < 0xc2 || first > 0xf4 || at + length > bytes.length) return [replacement, 1];
  let point = first & (0x7f >> length);
  for (let i = 1; i < length; i += 1) {
    const byte = bytes[at + i] ?? 0;
    if ((byte & 0xc0) !== 0x80) return [replacement, 1];
    point = (point << 6) | (byte & 0x3f);
  }
  const smallest = length === 4 ? 0x10000 : length === 3 ? 0x800 : 0x80;
  const isValid = point >= smallest && point <= 0x10ffff && !(point >= 0xd800 && point <= 0xdfff);
  return isValid ? [point, length] : [replacement, 1];
}

function tail(bits: number): number {
  return 0x80 | (bits & 0x3f);
}
