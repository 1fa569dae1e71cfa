/** Expands a block of Snappy. The package `snappyjs` accepts one that ends too early, at which consumers stop. */

import { ByteReader } from "../../byte-reader.ts";
import { LzOutput } from "./lz-output.ts";

const kinds = { literals: 0, nearMatch: 1, match: 2 };

/** A `Decompressor`. */
export function expandSnappy(compressed: Uint8Array, bytesMax: number): Uint8Array | null {
  const block = Buffer.from(compressed.buffer, compressed.byteOffset, compressed.length);
  const head = new ByteReader(compressed);
  const declaredBytes = head.unsignedVarint();
  const output = new LzOutput(declaredBytes > bytesMax ? 0 : declaredBytes);
  for (let at = head.position; at < block.length;) {
    const tag = block.readUInt8(at++);
    const kind = tag & 3;
    const size = tag >> 2;
    if (kind === kinds.literals) {
      const lengthBytes = Math.max(0, size - 59);
      const count = 1 + (lengthBytes === 0 ? size : block.readUIntLE(at, lengthBytes));
      output.add(block, at + lengthBytes, count);
      at += lengthBytes + count;
    } else if (kind === kinds.nearMatch) {
      output.repeat(((size >> 3) << 8) + block.readUInt8(at++), 4 + (size & 7));
    } else {
      const distanceBytes = kind === kinds.match ? 2 : 4;
      output.repeat(block.readUIntLE(at, distanceBytes), 1 + size);
      at += distanceBytes;
    }
  }
  if (head.isMalformed || output.length !== declaredBytes) throw new RangeError("The block has another length.");
  return output.bytes;
}
