/**
 * Reads the log and distinguishes a torn tail from damage.
 *
 * A power cut during a flush leaves a torn tail: invalid bytes that were never acknowledged and can be removed. A
 * broken record that had been flushed may have been acknowledged, so it is damage, and the member must not continue
 * without it. Each record states how far the log was flushed when it was written. The break is damage if a surviving
 * record or the marks file shows that it had been flushed, or if a later segment exists.
 */

import type { BootRecord } from "./boot-record.ts";
import type { LogRecord } from "./record.ts";
import { isProgress, Replay } from "./replay.ts";
import { flushedThroughAfter, type Segment, scanSegment, segmentFile } from "./segment.ts";
import type { Damage, TornTail } from "./storage.ts";

/** Why a log cannot be used. */
export type LogProblem =
  | { readonly kind: "damaged"; readonly damage: Damage }
  | { readonly kind: "refused"; readonly file: string; readonly reason: string };

/** The last segment, to which new records are appended. */
export type LogTail = {
  readonly segment: Segment;
  /** Its valid records. */
  readonly bytes: Uint8Array;
};

/** Reads a log, one segment at a time. */
export class LogReader {
  readonly #owner: BootRecord;
  readonly #markedThrough: number;
  #otherOwner: BootRecord | null = null;

  /** The state after the records read so far. */
  readonly replay = new Replay();
  readonly segments: Segment[] = [];
  lastSequence = 0;
  /** See `Storage.progress`. The oldest header stands for all records before it. */
  progress = 0;
  tail: LogTail | null = null;
  tornTail: TornTail | null = null;

  /** `markedThrough`: the last record that had been flushed, according to the marks file. */
  constructor(owner: BootRecord, markedThrough: number) {
    this.#owner = owner;
    this.#markedThrough = markedThrough;
  }

  /** Reads the next segment, in the order of their numbers. */
  read(number: number, bytes: Uint8Array, isLast: boolean): LogProblem | null {
    const file = segmentFile(number);
    const previous = this.segments.at(-1);
    if (previous !== undefined && number !== previous.number + 1) {
      return damaged(segmentFile(previous.number + 1), 0, "the file is missing, but later segments of the log exist");
    }
    const segment: Segment = { number, file, sizeBytes: bytes.length, highestIndex: 0 };
    this.segments.push(segment);
    const firstSequence = previous === undefined ? null : this.lastSequence + 1;
    const scan = scanSegment(bytes, firstSequence, (record, sequence) => this.#accept(segment, record, sequence));
    if (this.#otherOwner !== null) return wrongOwner(file, this.#otherOwner, this.#owner);
    if (scan.isUnknown && scan.broken !== null) return unknownFormat(file, scan.broken);
    if (isLast && this.#markedThrough >= scan.nextSequence) {
      return damaged(file, scan.end, `the log ends before record ${this.#markedThrough}, which had been flushed`);
    }
    if (scan.broken !== null) {
      const onceFlushed = !isLast || scan.end === 0 || flushedThroughAfter(bytes, scan.end) >= scan.nextSequence;
      if (onceFlushed) return damaged(file, scan.end, scan.broken);
      this.tornTail = { file, offset: scan.end, bytesLost: bytes.length - scan.end };
    }
    segment.sizeBytes = scan.end;
    this.lastSequence = scan.nextSequence - 1;
    this.tail = { segment, bytes: bytes.subarray(0, scan.end) };
    return null;
  }

  #accept(segment: Segment, record: LogRecord, sequence: number): string | null {
    if (record.type === "segment" && !isSameOwner(record.header.owner, this.#owner)) {
      this.#otherOwner = record.header.owner;
      return "the segment belongs to another member";
    }
    // Entries that a snapshot has replaced are no longer needed.
    if (record.type === "restart") for (const earlier of this.segments) earlier.highestIndex = 0;
    if (record.type === "entry") segment.highestIndex = Math.max(segment.highestIndex, record.entry.index);
    if (this.progress === 0 || isProgress(record, this.replay.hardState)) this.progress = sequence;
    return this.replay.apply(record);
  }
}

/** Refuses a disk with a file that another version has written. */
export function unknownFormat(file: string, reason: string): Extract<LogProblem, { readonly kind: "refused" }> {
  return { kind: "refused", file, reason: `${reason}. Install the version of Adrift that ran here last.` };
}

function damaged(file: string, offset: number, reason: string): LogProblem {
  return { kind: "damaged", damage: { file, offset, reason } };
}

function wrongOwner(file: string, found: BootRecord, own: BootRecord): LogProblem {
  const [theirs, ours] = [found, own].map(
    ({ cluster, board, member, founders }) =>
      `${member} (board ${board}, cluster ${cluster}${founders ? ` of ${founders.join(", ")}` : ""})`,
  );
  return { kind: "refused", file, reason: `it belongs to the log of ${theirs}, but this disk belongs to ${ours}` };
}

function isSameOwner(one: BootRecord, other: BootRecord): boolean {
  const hasSameMembers = one.founders?.join() === other.founders?.join();
  return hasSameMembers && one.cluster === other.cluster && one.board === other.board && one.member === other.member;
}
