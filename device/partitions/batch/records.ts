/** Reads the records of a batch. */

import { ByteReader } from "../../byte-reader.ts";
import { type Decompressors, expand, expandedBytesMax } from "./decompression.ts";
import { type Batch, type BatchHeader, batchHeaderBytes } from "./header.ts";

/** A record. Its arrays are views into the batch, or into the expanded bytes. */
export type BatchRecord = {
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  /** `null` marks the key as deleted. */
  readonly value: Uint8Array | null;
  /** The whole record with its length and headers, as `rewriteBatch` copies it. */
  readonly encoded: Uint8Array;
};

/** Why the records of a batch cannot be read. `undecompressable`: damaged, or larger than the limit. */
export type RecordsProblem = "noDecompressor" | "undecompressable" | "malformed";

/**
 * Yields the records of a batch, then returns `null`, or a problem as soon as it finds one. A caller can pause between
 * two records. Never throws.
 */
export function* recordsIn(
  { header, bytes }: Batch,
  decompressors: Decompressors,
  bytesMax = expandedBytesMax,
): Generator<BatchRecord, RecordsProblem | null> {
  const expanded = expand(header.compression, bytes.subarray(batchHeaderBytes), decompressors, bytesMax);
  if (typeof expanded === "string") return expanded;
  const reader = new ByteReader(expanded);
  let previousOffset = header.baseOffset - 1;
  for (let count = 0; count < header.recordCount; count += 1) {
    const record = readRecord(reader, expanded, header);
    if (record === null || record.offset <= previousOffset || record.offset > header.lastOffset) return "malformed";
    previousOffset = record.offset;
    yield record;
  }
  return reader.left === 0 ? null : "malformed";
}

/** All records of a batch, or why they cannot be read. Never throws. */
export function readRecords(
  batch: Batch,
  decompressors: Decompressors,
  bytesMax = expandedBytesMax,
): readonly BatchRecord[] | RecordsProblem {
  const records: BatchRecord[] = [];
  const steps = recordsIn(batch, decompressors, bytesMax);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done) return step.value ?? records;
    records.push(step.value);
  }
}

function readRecord(reader: ByteReader, all: Uint8Array, header: BatchHeader): BatchRecord | null {
  const start = all.length - reader.left;
  const length = reader.varint();
  const end = all.length - reader.left + length;
  reader.skip(1);
  const timestampDelta = reader.varint();
  const offset = header.baseOffset + reader.varint();
  const key = nullableBytes(reader);
  const value = nullableBytes(reader);
  const headerCount = reader.varint();
  for (let count = 0; count < headerCount && !reader.isMalformed; count += 1) {
    reader.skip(reader.varint());
    nullableBytes(reader);
  }
  if (reader.isMalformed || headerCount < 0 || all.length - reader.left !== end) return null;
  const timestamp = header.hasLogAppendTime ? header.maxTimestamp : header.firstTimestamp + timestampDelta;
  return { offset, timestamp, key, value, encoded: all.subarray(start, end) };
}

function nullableBytes(reader: ByteReader): Uint8Array | null {
  const length = reader.varint();
  return length === -1 ? null : reader.bytes(length);
}
