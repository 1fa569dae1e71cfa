/** Expands an LZ4 frame. The libraries in pure JavaScript trust its lengths, so a few bytes can occupy them for minutes. */

import { LzOutput } from "./lz-output.ts";
import { xxhash32 } from "./xxhash32.ts";

const magic = 0x184d2204;
const flags = { blockChecksums: 0x10, contentSize: 0x08, contentChecksum: 0x04 };
/** The other flags, as Java's consumers demand them: version 1, independent blocks, no dictionary. */
const fixedFlags = { bits: 0xe3, value: 0x60 };
const storedBit = 0x8000_0000;
const matchBytesMin = 4;

/** A `Decompressor`. It verifies all that consumers verify. */
export function expandLz4(compressed: Uint8Array, bytesMax: number): Uint8Array | null {
  const frame = Buffer.from(compressed.buffer, compressed.byteOffset, compressed.length);
  const has = (flag: number): boolean => (frame.readUInt8(4) & flag) !== 0;
  const sizeClass = frame.readUInt8(5) / 16;
  const blockBytesMax = 256 << (2 * sizeClass);
  let at = has(flags.contentSize) ? 15 : 7;
  demand(frame.readUInt32LE(0) === magic && (frame.readUInt8(4) & fixedFlags.bits) === fixedFlags.value);
  demand([4, 5, 6, 7].includes(sizeClass));
  demand(frame.readUInt8(at - 1) === ((xxhash32(frame.subarray(4, at - 1)) >> 8) & 0xff));
  const output = new LzOutput(bytesMax);
  for (let header = frame.readUInt32LE(at); header !== 0; header = frame.readUInt32LE(at)) {
    const block = frame.subarray(at + 4, at + 4 + (header % storedBit));
    output.windowStart = output.length;
    if (header >= storedBit) output.add(block, 0, block.length);
    else expandBlock(block, output);
    demand(Math.max(block.length, output.length - output.windowStart) <= blockBytesMax);
    at += 4 + block.length;
    if (!has(flags.blockChecksums)) continue;
    demand(frame.readUInt32LE(at) === xxhash32(block));
    at += 4;
  }
  demand(at + (has(flags.contentChecksum) ? 8 : 4) === frame.length);
  demand(!has(flags.contentSize) || [0n, BigInt(output.length)].includes(frame.readBigUInt64LE(6)));
  const { bytes } = output;
  demand(bytes === null || !has(flags.contentChecksum) || frame.readUInt32LE(at + 4) === xxhash32(bytes));
  return bytes;
}

/** A block is a list of literals and matches. It ends with literals. */
function expandBlock(block: Buffer, output: LzOutput): void {
  let at = 0;
  const lengthFrom = (nibble: number): number => {
    let length = nibble;
    for (let byte = nibble === 15 ? 255 : 0; byte === 255; length += byte) byte = block.readUInt8(at++);
    return length;
  };
  for (;;) {
    const token = block.readUInt8(at++);
    const literalBytes = lengthFrom(token >> 4);
    output.add(block, at, literalBytes);
    at += literalBytes;
    if (at === block.length) return;
    const distance = block.readUInt16LE(at);
    at += 2;
    output.repeat(distance, lengthFrom(token & 15) + matchBytesMin);
  }
}

function demand(isRight: boolean): void {
  if (!isRight) throw new RangeError("The frame is damaged.");
}
