/** The rules of retention, as pure functions that a mutant can override. */

import type { LogSettings } from "./log.ts";

/** What retention considers of the oldest segment of a log. */
export type OldestSegment = {
  readonly isOpen: boolean;
  readonly endOffset: number;
  /** How long its newest record has been committed. */
  readonly ageMs: number;
  /** The size of the log without it. */
  readonly laterBytes: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
};

/** The rules of a log. */
export type LogRules = {
  readonly mustDeleteSegment: typeof mustDeleteSegment;
  readonly recordedStart: typeof recordedStart;
};

/** The correct rules. */
export const logRules: LogRules = { mustDeleteSegment, recordedStart };

/** Retention deletes only closed segments whose records are committed. */
function mustDeleteSegment(segment: OldestSegment, { retentionMs, retentionBytes }: LogSettings): boolean {
  if (segment.isOpen) return false;
  if (segment.endOffset <= segment.logStartOffset) return true;
  if (segment.endOffset > segment.highWatermark) return false;
  return segment.ageMs > retentionMs || segment.laterBytes >= retentionBytes;
}

/** Only its start file shows that a log's records were deleted. A missing segment may have been lost. */
function recordedStart(storedOffset: number, _oldestSegmentOffset: number): number {
  return storedOffset;
}
