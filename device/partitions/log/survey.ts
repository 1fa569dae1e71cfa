/** Finds all intact batches in the files of a stopped log. Unlike a recovery, it continues after damage and changes nothing. */

import { attempt, type Task } from "../../storage/task.ts";
import { FrameReader, prefixBytes } from "./frames.ts";
import type { LogDisk } from "./log-disk.ts";
import { type FoundSegment, findRemnants, findSegments, lostFile, type Remnant } from "./names.ts";
import { clip, contradicts, type EpochRange, type OffsetRange } from "./ranges.ts";
import { readIndex, readStart } from "./recovery.ts";
import { Segment } from "./segment.ts";

/** Consecutive intact frames from `position` on. The offsets include the gaps that compaction has left. */
export type Extent = OffsetRange & { readonly file: string; readonly position: number };

/** What the files of a log contain. */
export type LogSurvey = {
  /** The records below it were deleted on purpose. */
  readonly startOffset: number;
  /** In the order of their offsets, without overlaps. */
  readonly extents: readonly Extent[];
  /** Also of damaged batches, as far as an index or the head of a frame shows them. */
  readonly epochs: readonly EpochRange[];
  /** The log has reached at least this offset. */
  readonly reachedOffset: number;
  /** False if the last segment is missing or ends with damage, or if a recovery has cut the log. */
  readonly hasIntactEnd: boolean;
};

type Draft = { extents: Extent[]; epochs: Map<number, EpochRange>; reachedOffset: number; hasIntactEnd: boolean };

/** Verifies every batch in `files`, which are those of one log. A failed read counts as damage to the rest of its file. */
export function* surveyLog(disk: LogDisk, log: string, files: readonly string[]): Task<LogSurvey> {
  const draft = emptyDraft(0);
  const segments = findSegments(files);
  for (const [place, found] of segments.entries()) {
    const isLeftover = found.baseOffset < draft.reachedOffset;
    if (!isLeftover) yield* addSegment(draft, disk, log, found, segments[place + 1]?.baseOffset ?? Infinity);
  }
  for (const remnant of findRemnants(files)) yield* addRemnant(draft, disk, log, remnant);
  const recorded = yield* attempt(readStart(disk, log, files));
  // Releases before format 6, whose clusters had no identity, did not record what retention deleted.
  const impliedStart = disk.founding?.() ? 0 : (segments[0]?.baseOffset ?? 0);
  const startOffset = Math.max(recorded.ok ? recorded.value : 0, impliedStart);
  const isCut = files.includes(lostFile(log)) || draft.reachedOffset < startOffset;
  return { ...draft, epochs: [...draft.epochs.values()], startOffset, hasIntactEnd: draft.hasIntactEnd && !isCut };
}

function emptyDraft(reachedOffset: number): Draft {
  return { extents: [], epochs: new Map(), reachedOffset, hasIntactEnd: true };
}

function* addSegment(draft: Draft, disk: LogDisk, log: string, found: FoundSegment, nextOffset: number): Task<void> {
  const index = yield* attempt(readIndex(disk, log, found.baseOffset));
  const indexed = index.ok ? index.value?.segment : undefined;
  const segment = indexed ?? new Segment(log, found.baseOffset, found.generations[0]);
  for (const [place, { epoch, offset }] of segment.epochs.entries()) {
    const endOffset = segment.epochs[place + 1]?.offset ?? segment.endOffset;
    addEpoch(draft, { epoch, fromOffset: offset, endOffset });
  }
  draft.reachedOffset = segment.baseOffset;
  const scanned = yield* attempt(addFrames(draft, disk, segment.file, segment, nextOffset));
  draft.reachedOffset = Math.max(draft.reachedOffset, segment.endOffset);
  // An index exists only while the next segment does.
  draft.hasIntactEnd = scanned.ok && scanned.value && !found.hasIndex;
}

/** A remnant continues the log, unless that has been continued with other records since. */
function* addRemnant(draft: Draft, disk: LogDisk, log: string, { file, baseOffset, generation }: Remnant): Task<void> {
  const own = emptyDraft(baseOffset);
  yield* attempt(addFrames(own, disk, file, new Segment(log, baseOffset, generation), Infinity));
  const epochs = [...own.epochs.values()];
  if (epochs.some((range) => contradicts(range, [...draft.epochs.values()]))) return;
  for (const range of epochs) addEpoch(draft, range);
  draft.extents.push(...clip(own.extents, draft.extents.at(-1)?.endOffset ?? 0, Infinity));
  draft.reachedOffset = Math.max(draft.reachedOffset, own.reachedOffset);
}

/** Returns whether only zeros follow the last intact frame. */
function* addFrames(draft: Draft, disk: LogDisk, file: string, segment: Segment, nextOffset: number): Task<boolean> {
  const reader = new FrameReader(disk, file);
  const latestFirstOffset = Math.max(segment.firstOffset, segment.baseOffset + segment.generation);
  let intactBytes = 0;
  for (;;) {
    const { position } = reader;
    const header = (yield* reader.next())?.header;
    if (header === undefined) {
      yield* addDamagedFrame(draft, disk, file, position);
      if (yield* reader.skip()) continue;
      break;
    }
    const isAdjacent = position === 0 ? header.baseOffset <= latestFirstOffset : position === intactBytes;
    // The frames of another segment are valid in this file too.
    const isLate = !isAdjacent && header.baseOffset >= Math.max(nextOffset, segment.endOffset);
    if (isLate || header.baseOffset < draft.reachedOffset) continue;
    const continued = isAdjacent && position > 0 ? draft.extents.pop() : undefined;
    const start = continued ?? { file, position, fromOffset: isAdjacent ? segment.baseOffset : header.baseOffset };
    draft.reachedOffset = header.lastOffset + 1;
    draft.extents.push({ ...start, endOffset: draft.reachedOffset });
    addEpoch(draft, { epoch: header.leaderEpoch, fromOffset: header.baseOffset, endOffset: draft.reachedOffset });
    intactBytes = reader.position;
  }
  return (yield* new FrameReader(disk, file, intactBytes).rest()) === "zeros";
}

/** An intact head shows the epoch and the start of a damaged batch, and the next head shows its end. */
function* addDamagedFrame(draft: Draft, disk: LogDisk, file: string, position: number): Task<void> {
  const head = yield* new FrameReader(disk, file, position).head();
  if (head === null) return;
  const next = yield* new FrameReader(disk, file, position + prefixBytes + head.sizeBytes).head();
  addEpoch(draft, { epoch: head.leaderEpoch, fromOffset: head.baseOffset, endOffset: (next ?? head).baseOffset });
}

function addEpoch({ epochs }: Draft, range: EpochRange): void {
  const { fromOffset, endOffset } = epochs.get(range.epoch) ?? range;
  epochs.set(range.epoch, {
    epoch: range.epoch,
    fromOffset: Math.min(fromOffset, range.fromOffset),
    endOffset: Math.max(endOffset, range.endOffset),
  });
}
