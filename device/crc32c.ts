/**
 * CRC-32C (Castagnoli polynomial): the checksum of stored records and of messages between boards. It detects every
 * flipped bit and every burst error of up to 32 bits. It misses other damage with a probability of 2^-32.
 */

import { asciiViewOf } from "./ascii-view.ts";
import { viewOf } from "./bytes.ts";

/** The CRC-32C of `bytes` from `start` up to `end`, as an unsigned 32-bit number. */
export function crc32c(bytes: Uint8Array, start: number, end: number): number {
  // For a few bytes, creating the view would take longer.
  const stepsEnd = end - start < 32 ? start : start + ((Math.min(end, bytes.length) - start) & ~7);
  let crc = stepsEnd > start ? continuedInSteps(-1, viewOf(bytes), start, stepsEnd, remainders) : -1;
  for (let position = Math.max(start, stepsEnd); position < end; position += 1) {
    crc = wordAt(remainders, (crc ^ byteAt(bytes, position)) & 0xff) ^ (crc >>> 8);
  }
  return ~crc >>> 0;
}

/** The CRC-32C of ASCII text from character `start` on; -1 if it is not ASCII. */
export function crc32cOfText(text: string, start: number): number {
  const bytes = asciiViewOf(text);
  return bytes === null ? -1 : crc32c(bytes, start, text.length);
}

/** Combines the checksums of two parts into that of the whole. `secondBytes`: the length of the second part. */
export function combineCrc32c(first: number, second: number, secondBytes: number): number {
  let shifted = first;
  for (let bytes = secondBytes, place = 0; bytes > 0; bytes = Math.floor(bytes / 2), place += 1) {
    if (bytes % 2 === 1) shifted = multiplied(shifted, wordAt(shifts, place));
  }
  return (shifted ^ second) >>> 0;
}

/** At position 256 n + b: the remainder of the byte b, followed by n zero bytes. */
const remainders = new Int32Array(8 * 256);
for (let at = 0; at < remainders.length; at += 1) {
  remainders[at] = at < 256 ? remainderOfByte(at) : followedByZero(wordAt(remainders, at - 256));
}

/** At position n: the factor for a checksum that is followed by 2^n more bytes. */
const shifts = Int32Array.from({ length: 53 });
for (let place = 0, shift = 0x00800000; place < shifts.length; place += 1, shift = multiplied(shift, shift)) {
  shifts[place] = shift;
}

/** The product of two polynomials modulo Castagnoli's; the highest bit of each is its constant term. */
function multiplied(one: number, other: number): number {
  let product = 0;
  let shifted = other;
  for (let bit = 31; bit >= 0; bit -= 1) {
    if ((one >>> bit) & 1) product ^= shifted;
    shifted = timesX(shifted);
  }
  return product;
}

/** Eight bytes per step, each with its own table. Calls nothing, so that its speed does not depend on what V8 inlines. */
function continuedInSteps(before: number, view: DataView, start: number, end: number, tables: Int32Array): number {
  let crc = before | 0;
  for (let position = start; position < end; position += 8) {
    const low = crc ^ view.getInt32(position, true);
    const high = view.getInt32(position + 4, true);
    crc =
      (tables[1_792 + (low & 0xff)] ?? 0) ^
      (tables[1_536 + ((low >>> 8) & 0xff)] ?? 0) ^
      (tables[1_280 + ((low >>> 16) & 0xff)] ?? 0) ^
      (tables[1_024 + (low >>> 24)] ?? 0) ^
      (tables[768 + (high & 0xff)] ?? 0) ^
      (tables[512 + ((high >>> 8) & 0xff)] ?? 0) ^
      (tables[256 + ((high >>> 16) & 0xff)] ?? 0) ^
      (tables[high >>> 24] ?? 0);
  }
  return crc;
}

function remainderOfByte(byte: number): number {
  let remainder = byte;
  for (let bit = 0; bit < 8; bit += 1) remainder = timesX(remainder);
  return remainder;
}

function timesX(remainder: number): number {
  const polynomialReversed = 0x82f63b78;
  return (remainder >>> 1) ^ (remainder & 1 ? polynomialReversed : 0);
}

function followedByZero(remainder: number): number {
  return wordAt(remainders, remainder & 0xff) ^ (remainder >>> 8);
}

function byteAt(bytes: Uint8Array, position: number): number {
  return bytes[position] ?? 0;
}

function wordAt(table: Int32Array, position: number): number {
  return table[position] ?? 0;
}
