/** The board's decompressors. Their input comes from clients, so each is bounded in memory and time. */

import { gunzipSync } from "node:zlib";
import { ZSTDDecoder } from "zstddec";
import type { Decompressors } from "../../decompressors.ts";
import { expandLz4 } from "./lz4.ts";
import { expandSnappy } from "./snappy.ts";

const zstd = new ZSTDDecoder();

/** Call `prepareDecompressors` first. */
export const decompressors = {
  gzip(compressed, bytesMax) {
    try {
      return gunzipSync(compressed, { maxOutputLength: bytesMax, chunkSize: 65_536 });
    } catch (error) {
      if (error instanceof RangeError) return null;
      throw error;
    }
  },
  snappy: expandSnappy,
  lz4: expandLz4,
  zstd(compressed, bytesMax) {
    // The decoder reads a limit of 0 as "none", and reports each failure as an empty result.
    const expanded = zstd.decode(compressed, Math.max(1, bytesMax));
    if (expanded.length > 0) return expanded;
    if (zstdBytesMaxOf(compressed) > bytesMax) return null;
    throw new RangeError("The frame is damaged.");
  },
} satisfies Required<Decompressors>;

/** Compiles the WebAssembly of zstd. This costs memory, so boards do it only when they need it. */
export function prepareDecompressors(): Promise<void> {
  return zstd.init();
}

/** The most that the frames of zstd can expand to, by the headers of their blocks (RFC 8878, section 3.1.1). */
function zstdBytesMaxOf(compressed: Uint8Array): number {
  const frames = Buffer.from(compressed.buffer, compressed.byteOffset, compressed.length);
  const kinds = { repeated: 1, compressed: 2 };
  let bytes = 0;
  for (let at = 0; at < frames.length;) {
    if (frames.readUInt32LE(at) !== 0xfd2fb528) throw new RangeError("This is not a frame of zstd.");
    const flags = frames.readUInt8(at + 4);
    const isOneSegment = (flags & 0x20) !== 0;
    const sizeBytes = flags >> 6 === 0 ? Number(isOneSegment) : 1 << (flags >> 6);
    at += 5 + Number(!isOneSegment) + ((1 << (flags & 3)) >> 1) + sizeBytes;
    for (let isLast = false; !isLast;) {
      const header = frames.readUIntLE(at, 3);
      const kind = (header >> 1) & 3;
      isLast = (header & 1) !== 0;
      bytes += kind === kinds.compressed ? 131_072 : header >> 3;
      at += 3 + (kind === kinds.repeated ? 1 : header >> 3);
    }
    const hasChecksum = (flags & 0x04) !== 0;
    if (hasChecksum) at += 4;
  }
  return bytes;
}
