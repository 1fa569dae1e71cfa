/** The board's decompressors. Their input comes from clients, so each is bounded in memory and time. */

import { gunzipSync } from "node:zlib";
import { uncompress } from "snappyjs";
import { ZSTDDecoder } from "zstddec";
import type { Decompressors } from "../../decompressors.ts";
import { expandLz4 } from "./lz4.ts";

const zstd = new ZSTDDecoder();

/** Call `prepareDecompressors` first. */
export const decompressors = {
  gzip: (compressed, bytesMax) => gunzipSync(compressed, { maxOutputLength: bytesMax }),
  snappy: (compressed, bytesMax) => uncompress(compressed, bytesMax),
  lz4: expandLz4,
  zstd(compressed, bytesMax) {
    // The decoder reads a limit of 0 as "none", and reports each failure as an empty result.
    const expanded = zstd.decode(compressed, Math.max(1, bytesMax));
    return expanded.length === 0 ? null : expanded;
  },
} satisfies Required<Decompressors>;

/** Compiles the WebAssembly of zstd. This costs memory, so boards do it only when they need it. */
export function prepareDecompressors(): Promise<void> {
  return zstd.init();
}
