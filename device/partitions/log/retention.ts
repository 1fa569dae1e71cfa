/** Deletes the oldest segments of a log: by age, by size, and on request. The caller holds `locks.closed`. */

import { attempt, DiskFailure, type Task } from "../../storage/task.ts";
import type { Ages } from "./ages.ts";
import type { LogSettings, Maintenance } from "./log.ts";
import type { LogRules } from "./rules.ts";
import type { StoredLog } from "./stored-log.ts";

/** The arguments of `Log.maintain`, with the log's settings and ages. */
export type Round = Maintenance & { readonly settings: LogSettings; readonly ages: Ages };

/** Deletes the segments that are due, then closes the open one if it is full, old or expired. */
export function* retain(stored: StoredLog, round: Round, rules: LogRules): Task<void> {
  // Deleting comes first, since closing a segment needs room on the disk.
  yield* stored.locks.access.hold(dropDue(stored, round, rules));
  yield* stored.sweep();
  const { open, startOffset } = stored;
  if (open.sizeBytes === 0) return;
  const { ages, settings } = round;
  const { segmentBytes, segmentMs, retentionMs } = settings;
  const isOld = ages.below(open.baseOffset + 1) >= segmentMs || ages.below(open.endOffset) > retentionMs;
  if (isOld || open.sizeBytes >= segmentBytes || open.endOffset <= startOffset) {
    yield* stored.locks.access.hold(stored.roll());
  }
}

/** See `Log.deleteBefore`. `flush` makes the log durable up to its end. */
export function* deleteBefore(stored: StoredLog, offset: number, flush: Task<void>): Task<void> {
  yield* moveStart(stored, Math.min(offset, stored.open.endOffset));
  yield* stored.sweep();
  if (offset <= stored.recordedStartOffset) return;
  if (offset > stored.open.endOffset) yield* flush;
  yield* stored.saveStart(offset);
}

/** Records a start, and then drops the segments below it. In the other order, a power cut would look like their loss. */
function* moveStart(stored: StoredLog, offset: number): Task<void> {
  const saved = yield* attempt(stored.saveStart(offset));
  if (!saved.ok && saved.error.kind !== "full") throw new DiskFailure(saved.error);
  stored.dropBefore(offset);
  if (saved.ok) return;
  // Only deleting makes room for the start file. If it does not, each round of retention tries again.
  yield* stored.sweep();
  yield* attempt(stored.saveStart(offset));
}

function* dropDue(stored: StoredLog, { ages, highWatermark, settings }: Round, rules: LogRules): Task<void> {
  let laterBytes = stored.sizeBytes;
  let startOffset = stored.recordedStartOffset;
  for (const segment of [...stored.closed, stored.open]) {
    if (segment.sizeBytes === 0) break;
    laterBytes -= segment.sizeBytes;
    const { endOffset } = segment;
    const isOpen = segment === stored.open;
    const ageMs = ages.below(endOffset);
    const oldest = { isOpen, endOffset, ageMs, laterBytes, logStartOffset: stored.startOffset, highWatermark };
    if (!rules.mustDeleteSegment(oldest, settings)) break;
    if (isOpen) yield* stored.roll();
    startOffset = Math.max(startOffset, endOffset);
  }
  yield* moveStart(stored, startOffset);
}
