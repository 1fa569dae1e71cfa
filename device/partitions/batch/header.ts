/** The header of a record batch in Kafka's format 2. A batch is the same in requests, on disk and in responses. */

import { int64At, setInt64, viewOf } from "../../bytes.ts";
import { combineCrc32c, crc32c } from "../../crc32c.ts";

/** The size of a header. The records follow it. */
export const batchHeaderBytes = 61;

/** Where each field of the header starts. */
export const fieldAt = {
  baseOffset: 0,
  /** Counts the bytes from `leaderEpoch` on. */
  length: 8,
  leaderEpoch: 12,
  format: 16,
  /** Covers the bytes from `attributes` on. */
  checksum: 17,
  attributes: 21,
  lastOffsetDelta: 23,
  firstTimestamp: 27,
  maxTimestamp: 35,
  producerId: 43,
  producerEpoch: 51,
  firstSequence: 53,
  recordCount: 57,
} as const;

/** The only format that boards accept. */
export const batchFormat = 2;

/** The kinds of compression, by their number in the attributes. */
export const compressions = ["none", "gzip", "snappy", "lz4", "zstd"] as const;

/** The bits of the attributes that hold the compression. */
export const compressionBits = 0x07;

const logAppendTimeBit = 0x08;

/** The highest int64 that a number can hold. */
export const timestampMax = 9_223_372_036_854_775_000;

/** How the records of a batch are compressed, as a whole. */
export type Compression = (typeof compressions)[number];

/** A decoded header. Timestamps are milliseconds since 1970, or -1. */
export type BatchHeader = {
  /** The size of the whole batch, with its header. */
  readonly sizeBytes: number;
  readonly baseOffset: number;
  /** Inclusive. After compaction, the records at this offset and at `baseOffset` may be gone. */
  readonly lastOffset: number;
  readonly leaderEpoch: number;
  /** `null`: a number that Kafka has not assigned. */
  readonly compression: Compression | null;
  /** Whether `maxTimestamp` is the time of all records. */
  readonly hasLogAppendTime: boolean;
  readonly isTransactional: boolean;
  readonly isControl: boolean;
  /** What the timestamps of the records are relative to. */
  readonly firstTimestamp: number;
  readonly maxTimestamp: number;
  /** -1 unless the producer is idempotent, and so are its epoch and both sequence numbers. */
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly firstSequence: number;
  /** After 2^31 - 1 comes 0. */
  readonly lastSequence: number;
  readonly recordCount: number;
};

/**
 * Reads the header that starts at `at`; `null` if it is incomplete, or has another format or an impossible length. The
 * records need not be in `bytes`, and the checksum is not verified.
 */
export function readBatchHeader(bytes: Uint8Array, at = 0): BatchHeader | null {
  if (bytes.length - at < batchHeaderBytes || bytes[at + fieldAt.format] !== batchFormat) return null;
  const view = viewOf(bytes);
  const sizeBytes = fieldAt.leaderEpoch + view.getInt32(at + fieldAt.length);
  const lastOffsetDelta = view.getInt32(at + fieldAt.lastOffsetDelta);
  if (sizeBytes < batchHeaderBytes || lastOffsetDelta < 0) return null;
  const baseOffset = int64At(view, at + fieldAt.baseOffset);
  const attributes = view.getInt16(at + fieldAt.attributes);
  const firstSequence = view.getInt32(at + fieldAt.firstSequence);
  return {
    sizeBytes,
    baseOffset,
    lastOffset: baseOffset + lastOffsetDelta,
    leaderEpoch: view.getInt32(at + fieldAt.leaderEpoch),
    compression: compressions[attributes & compressionBits] ?? null,
    hasLogAppendTime: (attributes & logAppendTimeBit) !== 0,
    isTransactional: (attributes & 0x10) !== 0,
    isControl: (attributes & 0x20) !== 0,
    firstTimestamp: int64At(view, at + fieldAt.firstTimestamp),
    maxTimestamp: int64At(view, at + fieldAt.maxTimestamp),
    producerId: int64At(view, at + fieldAt.producerId),
    producerEpoch: view.getInt16(at + fieldAt.producerEpoch),
    firstSequence,
    lastSequence: firstSequence < 0 ? -1 : sequenceAfter(firstSequence, lastOffsetDelta),
    recordCount: view.getInt32(at + fieldAt.recordCount),
  };
}

/** The sequence number `steps` after `sequence`. */
export function sequenceAfter(sequence: number, steps: number): number {
  return (sequence + steps) % 0x8000_0000;
}

/** A view of exactly one batch, with its header. */
export type Batch = { readonly header: BatchHeader; readonly bytes: Uint8Array };

/** Yields consecutive batches, up to the first that is incomplete or has no valid header. Verifies no checksums. */
export function* batchesIn(bytes: Uint8Array): Generator<Batch, void> {
  for (let at = 0; ;) {
    const header = readBatchHeader(bytes, at);
    if (header === null || at + header.sizeBytes > bytes.length) return;
    yield { header, bytes: bytes.subarray(at, at + header.sizeBytes) };
    at += header.sizeBytes;
  }
}

/** Whether the checksum of exactly one batch is right. It covers neither the base offset nor the leader epoch. */
export function hasValidChecksum(batch: Uint8Array): boolean {
  return batch.length >= batchHeaderBytes && viewOf(batch).getUint32(fieldAt.checksum) === checksumOf(batch);
}

/** For a smaller batch, combining checksums takes longer than reading it. */
const combinedBytesMin = 4_096;

/**
 * The CRC-32C of consecutive valid batches. It uses the checksums in large ones instead of reading their records, so it is
 * wrong if one is damaged.
 */
export function checksumOfBatches(bytes: Uint8Array): number {
  let [checksum, covered, end] = [0, 0, 0];
  const coverUntil = (position: number, ofPart = crc32c(bytes, covered, position)): void => {
    checksum = combineCrc32c(checksum, ofPart, position - covered);
    covered = position;
  };
  for (const { bytes: batch } of batchesIn(bytes)) {
    end += batch.length;
    if (batch.length < combinedBytesMin) continue;
    coverUntil(end - batch.length + fieldAt.attributes);
    coverUntil(end, viewOf(batch).getUint32(fieldAt.checksum));
  }
  coverUntil(bytes.length);
  return checksum;
}

/** The checksum that a batch must have. */
export function checksumOf(batch: Uint8Array): number {
  return crc32c(batch, fieldAt.attributes, batch.length);
}

/**
 * Writes the highest timestamp into a producer's batch, in place, and clears the attributes that only a leader may set.
 * `isOfAll`: the timestamp replaces those of all records. The checksum is computed again only after a change.
 */
export function stampTime(batch: Uint8Array, timestampMs: number, isOfAll: boolean): void {
  const view = viewOf(batch);
  const before = view.getInt16(fieldAt.attributes);
  const attributes = (before & compressionBits) | (isOfAll ? logAppendTimeBit : 0);
  if (attributes === before && timestampMs === int64At(view, fieldAt.maxTimestamp)) return;
  view.setInt16(fieldAt.attributes, attributes);
  setInt64(view, fieldAt.maxTimestamp, Math.min(timestampMs, timestampMax));
  view.setUint32(fieldAt.checksum, checksumOf(batch));
}

/** Writes the base offset and the leader epoch into a batch, in place. Its checksum stays valid. */
export function stampBatch(batch: Uint8Array, baseOffset: number, leaderEpoch: number): void {
  const view = viewOf(batch);
  setInt64(view, fieldAt.baseOffset, baseOffset);
  view.setInt32(fieldAt.leaderEpoch, leaderEpoch);
}
