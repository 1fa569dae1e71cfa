/** Reads the records of a batch. */

import { ByteReader } from "../../byte-reader.ts";
import type { Decompressors } from "../../decompressors.ts";
import { type ExpansionProblem, expand, expandedBytesMax } from "./decompression.ts";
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

/** Why the records of a batch cannot be read. */
export type RecordsProblem = ExpansionProblem | "malformed";

/** What follows from all records of a batch. `maxTimestamp` is that of their own times, whatever the header declares. */
export type RecordsSummary = { readonly maxTimestamp: number; readonly hasAllKeys: boolean };

/** `summarize` pauses after so many bytes of records. */
const stepBytes = 262_144;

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
  const cursor = new RecordCursor(expanded, header);
  while (cursor.advance()) yield cursor.record();
  return cursor.isMalformed ? "malformed" : null;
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

/** Reads all records of a batch, and allocates nothing for them. It yields where a caller can pause. Never throws. */
export function* summarize(
  { header, bytes }: Batch,
  decompressors: Decompressors,
  bytesMax: number,
): Generator<void, RecordsSummary | RecordsProblem> {
  const expanded = expand(header.compression, bytes.subarray(batchHeaderBytes), decompressors, bytesMax);
  if (typeof expanded === "string") return expanded;
  const cursor = new RecordCursor(expanded, header);
  let maxTimestamp = -1;
  let hasAllKeys = true;
  for (let pauseAt = 0; cursor.advance();) {
    maxTimestamp = Math.max(maxTimestamp, cursor.ownTimestamp);
    hasAllKeys &&= cursor.hasKey;
    if (cursor.position < pauseAt) continue;
    pauseAt = cursor.position + stepBytes;
    yield;
  }
  return cursor.isMalformed ? "malformed" : { maxTimestamp, hasAllKeys };
}

/** Steps through records without compression. Its fields describe the record at which it stands. */
class RecordCursor extends ByteReader {
  readonly #all: Uint8Array;
  readonly #header: BatchHeader;
  #count = 0;
  #start = 0;
  #offsetDelta = -1;
  #timestampDelta = 0;
  /** A length of -1 stands for `null`. */
  #keyLength = -1;
  #keyEnd = 0;
  #valueLength = -1;
  #valueEnd = 0;

  constructor(all: Uint8Array, header: BatchHeader) {
    super(all);
    this.#all = all;
    this.#header = header;
  }

  get ownTimestamp(): number {
    return this.#header.firstTimestamp + this.#timestampDelta;
  }

  get hasKey(): boolean {
    return this.#keyLength !== -1;
  }

  /** Moves to the next record. Returns `false` after the last, or at a malformed one. */
  advance(): boolean {
    const { recordCount, baseOffset, lastOffset } = this.#header;
    if (this.#count === recordCount) {
      if (this.left > 0) this.fail();
      return false;
    }
    this.#count += 1;
    this.#start = this.position;
    const previousDelta = this.#offsetDelta;
    const length = this.#shortVarint();
    const end = this.position + length;
    this.#readFields();
    const isInOrder = this.#offsetDelta > previousDelta && baseOffset + this.#offsetDelta <= lastOffset;
    if (this.position !== end || !isInOrder) this.fail();
    return !this.isMalformed;
  }

  record(): BatchRecord {
    const { baseOffset, hasLogAppendTime, maxTimestamp } = this.#header;
    return {
      offset: baseOffset + this.#offsetDelta,
      timestamp: hasLogAppendTime ? maxTimestamp : this.ownTimestamp,
      key: this.#endingAt(this.#keyEnd, this.#keyLength),
      value: this.#endingAt(this.#valueEnd, this.#valueLength),
      encoded: this.#all.subarray(this.#start, this.position),
    };
  }

  #readFields(): void {
    const attributesBytes = 1;
    this.discard(attributesBytes);
    this.#timestampDelta = this.varint();
    this.#offsetDelta = this.#shortVarint();
    this.#keyLength = this.#skipNullable();
    this.#keyEnd = this.position;
    this.#valueLength = this.#skipNullable();
    this.#valueEnd = this.position;
    const headerCount = this.#shortVarint();
    if (headerCount < 0) this.fail();
    for (let count = 0; count < headerCount && !this.isMalformed; count += 1) {
      this.discard(this.#shortVarint());
      this.#skipNullable();
    }
  }

  /** Java's consumers stop at a varint of an int32 that has more than five bytes. */
  #shortVarint(): number {
    const start = this.position;
    const value = this.varint();
    if (this.position - start > 5) this.fail();
    return value;
  }

  /** Skips a length and its bytes, and returns the length. */
  #skipNullable(): number {
    const length = this.#shortVarint();
    if (length !== -1) this.discard(length);
    return length;
  }

  #endingAt(end: number, length: number): Uint8Array | null {
    return length === -1 ? null : this.#all.subarray(end - length, end);
  }
}
