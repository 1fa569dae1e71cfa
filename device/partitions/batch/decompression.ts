/** Expands the records of a batch. The algorithms are passed in, since pure code has no packages. */

import { ByteReader } from "../../byte-reader.ts";
import { joinBytes } from "../../bytes.ts";
import type { Decompressor, Decompressors } from "../../decompressors.ts";
import type { Compression } from "./header.ts";

/** The limit for the records of a stored batch after decompression, which takes one step. Most clients stop at 1 MB. */
export const expandedBytesMax = 4 * 1_024 * 1_024;

/** Why records cannot be expanded. */
export type ExpansionProblem = "noDecompressor" | "undecompressable" | "tooLarge";

/** Returns the records of a batch without compression, or why that is impossible. */
export function expand(
  compression: Compression | null,
  records: Uint8Array,
  decompressors: Decompressors,
  bytesMax: number,
): Uint8Array | ExpansionProblem {
  if (compression === "none") return records;
  const decompress = compression === null ? undefined : decompressors[compression];
  if (decompress === undefined) return "noDecompressor";
  const isXerial = compression === "snappy" && xerialMagic.every((byte, at) => records[at] === byte);
  return (isXerial ? expandXerial : expandBlock)(decompress, records, bytesMax);
}

/** Java and kafka-python write Snappy as blocks with lengths, after these bytes and two versions. */
const xerialMagic = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00];
const xerialHeaderBytes = 16;

/** Real blocks expand to 32 KiB, so this allows far more than any limit for a batch. */
const xerialBlocksMax = 4_096;

function expandXerial(
  decompress: Decompressor,
  compressed: Uint8Array,
  bytesMax: number,
): Uint8Array | ExpansionProblem {
  const reader = new ByteReader(compressed);
  reader.discard(xerialHeaderBytes);
  const blocks: Uint8Array[] = [];
  let bytesLeft = bytesMax;
  while (reader.left > 0 && blocks.length < xerialBlocksMax) {
    const block = expandBlock(decompress, reader.bytes(reader.int32()), bytesLeft);
    if (typeof block === "string") return block;
    blocks.push(block);
    bytesLeft -= block.length;
  }
  return reader.isMalformed || reader.left > 0 ? "undecompressable" : joinBytes(blocks);
}

function expandBlock(
  decompress: Decompressor,
  compressed: Uint8Array,
  bytesMax: number,
): Uint8Array | ExpansionProblem {
  try {
    const expanded = decompress(compressed, bytesMax);
    return expanded !== null && expanded.length <= bytesMax ? expanded : "tooLarge";
  } catch {
    return "undecompressable";
  }
}
