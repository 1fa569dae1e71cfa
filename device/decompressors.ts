/** The algorithms that a host passes to pure code, which has no packages. */

/** Expands compressed bytes. It throws if they are damaged, and stops with `null` if the result would exceed `bytesMax`. */
export type Decompressor = (compressed: Uint8Array, bytesMax: number) => Uint8Array | null;

/** The decompressors that a board has: for one raw block of Snappy, and for the frames of the others. */
export type Decompressors = { readonly [Kind in "gzip" | "snappy" | "lz4" | "zstd"]?: Decompressor };
