/** xxHash32 with the seed 0: the checksum in frames of LZ4. */

import { viewOf } from "../../bytes.ts";

const prime1 = 0x9e3779b1;
const prime2 = 0x85ebca77;
const prime3 = 0xc2b2ae3d;
const prime4 = 0x27d4eb2f;
const prime5 = 0x165667b1;

/** The hash, as an unsigned number. */
export function xxhash32(bytes: Uint8Array): number {
  const view = viewOf(bytes);
  const lanes = Int32Array.of(prime1 + prime2, prime2, 0, -prime1);
  let at = 0;
  for (const end = bytes.length - (bytes.length % 16); at < end; at += 4) {
    const lane = (at >> 2) & 3;
    lanes[lane] = mix(lanes[lane] ?? 0, Math.imul(view.getInt32(at, true), prime2), 13, prime1);
  }
  const merged = [1, 7, 12, 18].reduce((sum, bits, lane) => sum + rotate(lanes[lane] ?? 0, bits), 0);
  let hash = (at === 0 ? prime5 : merged) + bytes.length;
  for (; at + 4 <= bytes.length; at += 4) hash = mix(hash, Math.imul(view.getInt32(at, true), prime3), 17, prime4);
  for (; at < bytes.length; at += 1) hash = mix(hash, Math.imul(view.getUint8(at), prime5), 11, prime1);
  hash = Math.imul(hash ^ (hash >>> 15), prime2);
  hash = Math.imul(hash ^ (hash >>> 13), prime3);
  return (hash ^ (hash >>> 16)) >>> 0;
}

function mix(hash: number, input: number, bits: number, prime: number): number {
  return Math.imul(rotate((hash + input) | 0, bits), prime);
}

function rotate(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}
