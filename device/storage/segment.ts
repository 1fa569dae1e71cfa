/**
 * A segment is one file of the log. Segments are numbered from 1 without a gap. Each is created durably with its header
 * record, and flushed completely before the next one is created. An error in the header of the last segment, or
 * anywhere in an earlier one, is therefore always damage.
 */

import type { LogIndex } from "../raft/types.ts";
import { encodeRecord, findRecord, type LogRecord, readRecord } from "./record.ts";
import type { SegmentHeader } from "./segment-header.ts";

/** The information about a segment that is kept in memory. */
export type Segment = {
  readonly number: number;
  readonly file: string;
  sizeBytes: number;
  /** The highest index of its entries, including overwritten ones; 0 if none of them is needed any more. */
  highestIndex: LogIndex;
};

/** The name of a segment's file: `log-<number, 16 digits>`. */
export function segmentFile(number: number): string {
  return `log-${String(number).padStart(16, "0")}`;
}

/** The segment number in a file name; `null` if the file is not a segment. */
export function parseSegmentFile(file: string): number | null {
  const digits = /^log-(\d{16})$/.exec(file)?.[1];
  return digits === undefined ? null : Number(digits);
}

/** Encodes a new segment with only its header record. All earlier records must be flushed. */
export function encodeNewSegment(header: SegmentHeader, sequence: number): Uint8Array {
  return encodeRecord({ type: "segment", header }, sequence, sequence - 1);
}

/** The result of scanning a segment. */
export type Scan = {
  /** The end of the valid records. */
  readonly end: number;
  /** Why the scan stopped there, or `null` if nothing but zeros follows. */
  readonly broken: string | null;
  /** Whether it stopped at an intact record of an unknown format. */
  readonly isUnknown: boolean;
  /** The sequence number of the next record. */
  readonly nextSequence: number;
};

/**
 * Reads a segment's records in order, up to the end of the file or to the zeros that a disk may have allocated after
 * them. Passes each to `accept`, which may reject it by returning a reason. `firstSequence` is the expected sequence
 * number of the header, or `null` for the oldest segment.
 */
export function scanSegment(
  bytes: Uint8Array,
  firstSequence: number | null,
  accept: (record: LogRecord, sequence: number) => string | null,
): Scan {
  let nextSequence = firstSequence ?? 1;
  let end = 0;
  const stop = (broken: string | null, isUnknown = false): Scan => ({ end, broken, isUnknown, nextSequence });
  do {
    const read = readRecord(bytes, end);
    if (read.kind === "invalid") return stop(end > 0 && isZeroFrom(bytes, end) ? null : read.reason, read.isIntact);
    const { record, sequence } = read;
    if (end === 0 && firstSequence === null) nextSequence = sequence;
    const refusal = checkPosition(record, sequence, end, nextSequence) ?? accept(record, sequence);
    if (refusal !== null) return stop(refusal);
    nextSequence = sequence + 1;
    end = read.end;
  } while (end < bytes.length);
  return stop(null);
}

/** The highest `flushedThrough` of all valid records at `from` or later; 0 if there are none. */
export function flushedThroughAfter(bytes: Uint8Array, from: number): number {
  let highest = 0;
  let offset = findRecord(bytes, from);
  while (offset !== -1) {
    const read = readRecord(bytes, offset);
    if (read.kind === "valid") highest = Math.max(highest, read.flushedThrough);
    offset = findRecord(bytes, read.kind === "valid" ? read.end : offset + 1);
  }
  return highest;
}

/** Whether only zeros follow. No record starts with a zero, so none was written there, or none was flushed. */
function isZeroFrom(bytes: Uint8Array, from: number): boolean {
  return bytes.subarray(from).every((byte) => byte === 0);
}

/** Returns why a valid record is at the wrong position, or `null`. */
function checkPosition(record: LogRecord, sequence: number, offset: number, nextSequence: number): string | null {
  if ((record.type === "segment") !== (offset === 0)) return "a segment must start with its header and have only one";
  const expected = record.type === "mark" ? nextSequence - 1 : nextSequence;
  return sequence === expected ? null : `the record has sequence number ${sequence}, where ${expected} is expected`;
}
