/** The board's decompressors. Their input comes from clients, so each is bounded in memory and time. */

import { gunzipSync, zstdDecompressSync } from "node:zlib";
import type { Decompressors } from "../../decompressors.ts";
import { expandLz4 } from "./lz4.ts";
import { expandSnappy } from "./snappy.ts";

const chunkSize = 65_536;

/** One for each compression of the event log's record batches. */
export const decompressors = {
  gzip: (compressed, maxOutputLength) => withinLimit(() => gunzipSync(compressed, { maxOutputLength, chunkSize })),
  snappy: expandSnappy,
  lz4: expandLz4,
  zstd: (compressed, maxOutputLength) =>
    withinLimit(() => zstdDecompressSync(compressed, { maxOutputLength, chunkSize, rejectGarbageAfterEnd: true })),
} satisfies Required<Decompressors>;

/** Node throws a `RangeError` for output above the limit, and other errors for damage. */
function withinLimit(expand: () => Uint8Array): Uint8Array | null {
  try {
    return expand();
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}
