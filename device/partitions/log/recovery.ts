/**
 * Finds the longest intact prefix of a log on the disk, and removes the rest. A truncation is a recovery that stops at
 * an offset. A power cut at any point leaves a prefix of the log, which the next recovery accepts without a report.
 */

import { attempt, type Task, unlessMissing, wait } from "../../storage/task.ts";
import { batchHeaderBytes } from "../batch/index.ts";
import { FrameReader } from "./frames.ts";
import type { LogDamage } from "./log.ts";
import type { LogDisk } from "./log-disk.ts";
import {
  batchesFile,
  type FoundSegment,
  findRemnants,
  findSegments,
  indexFile,
  logOf,
  lostFile,
  startFile,
} from "./names.ts";
import { type ProducerBatch, Producers } from "./producers.ts";
import { keepingRemnants } from "./remnants.ts";
import type { LogRules } from "./rules.ts";
import { decodeIndex, decodeStart, encodeIndex, encodeStart, type Index, Segment } from "./segment.ts";

/** A log as it is on the disk. */
export type Recovered = {
  readonly closed: readonly Segment[];
  readonly open: Segment;
  readonly producers: readonly ProducerBatch[];
  readonly startOffset: number;
  readonly recordedStartOffset: number;
  readonly damage: LogDamage | null;
  /** The names of its remnants. */
  readonly remnants: ReadonlySet<string>;
};

/** A log without batches. */
export function emptyLog(log: string, offset: number, damage: LogDamage | null = null): Recovered {
  return {
    closed: [],
    open: new Segment(log, offset),
    producers: [],
    startOffset: offset,
    recordedStartOffset: offset,
    damage,
    remnants: new Set(),
  };
}

/** The names of a log's files. */
export function* filesOf(disk: LogDisk, log: string): Task<readonly string[]> {
  return (yield* wait<readonly string[]>((done) => disk.list(done))).filter((file) => logOf(file) === log);
}

/** Recovers a log from its files, without the batches that end after `limitOffset`. */
export function* recover(
  disk: LogDisk,
  log: string,
  files: readonly string[],
  rules: LogRules,
  limitOffset = Infinity,
): Task<Recovered> {
  const found = findSegments(files);
  const { closed, open, producers, kind, suspect } = yield* readPrefix(disk, log, found, limitOffset);
  const isLost = kind === "lost" || files.includes(lostFile(log));
  // The repair removes the evidence, so the report must survive another power cut. A full disk cannot store it.
  if (kind === "lost") yield* attempt(wait((done) => disk.replace(lostFile(log), new Uint8Array(0), done)));

  // Leftovers of compaction go first: without its index, a segment would be mistaken for an older generation.
  const kept = new Set([...closed, open].flatMap(({ file, baseOffset }) => [file, indexFile(log, baseOffset)]));
  const isLater = ({ baseOffset }: FoundSegment): boolean =>
    baseOffset >= open.endOffset && baseOffset > open.baseOffset;
  const leftovers = found.filter((segment) => !isLater(segment)).flatMap((segment) => namesOf(log, segment));
  yield* removeAll(
    disk,
    leftovers.filter((file) => !kept.has(file)),
  );
  const openIndex = files.filter((file) => file === indexFile(log, open.baseOffset));
  const remnants = new Set(findRemnants(files).map(({ file }) => file));
  const cutting = kind === null ? disk : keepingRemnants(disk, remnants);
  yield* removeFromEnd(cutting, log, found.filter(isLater), openIndex);
  // This also flushes what a crashed process left in the operating system's cache.
  if (files.includes(open.file)) yield* wait((done) => cutting.truncate(open.file, open.sizeBytes, done));

  const { baseOffset } = closed[0] ?? open;
  const recordedStartOffset = rules.recordedStart(yield* readStart(disk, log, files), baseOffset);
  const startOffset = Math.max(recordedStartOffset, baseOffset);
  const endOffset = Math.min(open.endOffset, limitOffset);
  let damage = describeDamage(log, isLost ? "lost" : kind, open.endOffset);
  if (suspect !== null) damage = describeSuspect(suspect);
  else if (recordedStartOffset < startOffset && !isLost)
    damage = describeMissingStart(log, recordedStartOffset, startOffset);
  if (startOffset <= endOffset) return { closed, open, producers, startOffset, recordedStartOffset, damage, remnants };
  const offset = Math.min(endOffset, recordedStartOffset);
  yield* erase(disk, log, offset);
  return { ...emptyLog(log, offset, damage), remnants };
}

/** Removes all batches of a log, which then starts and ends at `offset`. */
export function* erase(disk: LogDisk, log: string, offset: number): Task<void> {
  yield* removeFromEnd(disk, log, findSegments(yield* filesOf(disk, log)), []);
  yield* removeAll(disk, [startFile(log)]);
  if (offset === 0) return;
  yield* writeStart(disk, log, offset);
  yield* wait((done) => disk.replace(batchesFile(log, offset, 0), new Uint8Array(0), done));
}

/** Records that the batches below `offset` are deleted on purpose. */
export function* writeStart(disk: LogDisk, log: string, offset: number): Task<void> {
  yield* wait((done) => disk.replace(startFile(log), encodeStart(disk, log, offset), done));
}

/** Reads what `writeStart` has recorded; 0 if that file is damaged, or not among `files`. */
export function* readStart(disk: LogDisk, log: string, files: readonly string[]): Task<number> {
  if (!files.includes(startFile(log))) return 0;
  return (yield* readSealed(disk, startFile(log), (bytes) => decodeStart(disk, log, bytes))) ?? 0;
}

/** Reads the index of a segment; `null` if it is missing or damaged. */
export function readIndex(disk: LogDisk, log: string, baseOffset: number): Task<Index | null> {
  return readSealed(disk, indexFile(log, baseOffset), (bytes) => decodeIndex(disk, log, baseOffset, bytes));
}

/** Removes files in their order. */
export function* removeAll(disk: LogDisk, files: readonly string[]): Task<void> {
  for (const file of files) yield* wait((done) => disk.remove(file, done));
}

type Prefix = Pick<Recovered, "closed" | "open" | "producers"> & {
  readonly kind: LogDamage["kind"] | null;
  /** The first segment whose frames are valid, but do not fit its name or its index. */
  readonly suspect: Segment | null;
};

function* readPrefix(disk: LogDisk, log: string, found: readonly FoundSegment[], limit: number): Task<Prefix> {
  const byOffset = new Map(found.map((segment) => [segment.baseOffset, segment]));
  const closed: Segment[] = [];
  let producers: readonly ProducerBatch[] = [];
  let files: FoundSegment | undefined = found[0];
  let suspect: Segment | null = null;
  if (files === undefined) return { ...emptyLog(log, 0), kind: null, suspect };
  for (;;) {
    const { hasIndex }: FoundSegment = files;
    const index: Loaded = yield* load(disk, log, files, producers, limit, byOffset);
    if (index.isSuspect) suspect ??= index.segment;
    const { segment }: Index = index;
    producers = index.producers;
    files = segment.sizeBytes > 0 ? byOffset.get(segment.endOffset) : undefined;
    if (files === undefined) {
      const wasClosed = hasIndex || found.some((each) => each.baseOffset > segment.endOffset);
      return { closed, open: segment, producers, suspect, kind: yield* damageAfter(disk, segment, wasClosed, limit) };
    }
    closed.push(segment);
  }
}

type Loaded = Index & { readonly isSuspect: boolean };

/** Reads a segment's index, or else its batches. */
function* load(
  disk: LogDisk,
  log: string,
  { baseOffset, generations, hasIndex }: FoundSegment,
  producers: readonly ProducerBatch[],
  limit: number,
  all: Map<number, FoundSegment>,
): Task<Loaded> {
  const stored = hasIndex ? yield* readIndex(disk, log, baseOffset) : null;
  const length = stored === null || stored.segment.endOffset > limit ? null : yield* lengthOf(disk, stored.segment);
  if (stored !== null && length !== null && length !== "shorter") return { ...stored, isSuspect: length === "longer" };
  const generation = stored?.segment.generation ?? generations[0] ?? 0;
  const index = yield* scan(disk, new Segment(log, baseOffset, generation), producers, limit);
  const { startsLate, sizeBytes, endOffset } = index.segment;
  const isClosed = sizeBytes > 0 && all.has(endOffset);
  // Another compaction of the same offsets may have values whose tombstones this log has removed.
  const isSuspect = startsLate || (isClosed && length === "shorter");
  // A new index would hide that from the next recovery. A full disk cannot store one.
  if (isClosed && !isSuspect)
    yield* attempt(wait((done) => disk.replace(indexFile(log, baseOffset), encodeIndex(disk, log, index), done)));
  return { ...index, isSuspect };
}

/** Reads the batches of a file into an empty `segment`, as far as they are valid and end at `limit` or before. */
function* scan(disk: LogDisk, segment: Segment, before: readonly ProducerBatch[], limit: number): Task<Index> {
  const producers = new Producers(before);
  const reader = new FrameReader(disk, segment.file);
  for (;;) {
    const header = (yield* reader.next())?.header;
    if (header === undefined || header.baseOffset < segment.endOffset || header.lastOffset >= limit) break;
    segment.add(header);
    producers.add(header);
  }
  return { segment, producers: producers.batches() };
}

/** Why a log ends with this segment; `null` if nothing follows, or only batches above the limit. */
function* damageAfter(disk: LogDisk, last: Segment, wasClosed: boolean, limit: number): Task<Prefix["kind"]> {
  if (last.endOffset >= limit) return null;
  const next = yield* new FrameReader(disk, last.file, last.sizeBytes).next();
  if (next !== null && next.header.lastOffset >= limit) return null;
  if (wasClosed) return "lost";
  const rest = yield* new FrameReader(disk, last.file, last.sizeBytes).rest();
  return rest === "zeros" ? null : rest;
}

function describeDamage(log: string, kind: Prefix["kind"], offset: number): LogDamage | null {
  if (kind === null) return null;
  const problem = kind === "torn" ? "ended with an incomplete write" : "had a damaged or missing segment";
  const advice = kind === "torn" ? "" : " Check the card or disk.";
  return {
    kind,
    offset,
    message: `The log of partition ${log} ${problem}, and now ends at offset ${offset}.${advice}`,
  };
}

function describeMissingStart(log: string, offset: number, startOffset: number): LogDamage {
  const problem = `starts at offset ${startOffset}, but no deletion of the records from ${offset} on is recorded`;
  const advice = "Releases before format 6 recorded none. Unless you have just updated one, check the card or disk.";
  return { kind: "lost", offset, message: `The log of partition ${log} ${problem}. ${advice}` };
}

function describeSuspect({ baseOffset, file }: Segment): LogDamage {
  const advice = "Check the card or disk, unless the topic is compacted and you have just updated this board.";
  const message = `${file} seems to have the batches of another segment. ${advice}`;
  return { kind: "lost", offset: baseOffset, isKept: true, message };
}

/** Compares the length of a closed segment's file with its index. Zeros may follow. Its content is verified when it is read. */
function* lengthOf(disk: LogDisk, { file, sizeBytes }: Segment): Task<"shorter" | "same" | "longer"> {
  const end = yield* unlessMissing<Uint8Array>((done) => disk.readPart(file, sizeBytes - 1, batchHeaderBytes, done));
  if (end === null || end.length === 0) return "shorter";
  return end.subarray(1).every((byte) => byte === 0) ? "same" : "longer";
}

function* readSealed<Value>(
  disk: LogDisk,
  file: string,
  decode: (bytes: Uint8Array) => Value | null,
): Task<Value | null> {
  // As with frames, only a second failure counts.
  for (let tries = 0; tries < 2; tries += 1) {
    const bytes = yield* unlessMissing<Uint8Array>((done) => disk.read(file, done));
    const value = bytes === null ? null : decode(bytes);
    if (value !== null) return value;
  }
  return null;
}

/**
 * Removes segments, newest first. Each index goes before the next segment does, since an index without one means a
 * loss. `indexBefore` has that of the segment before the first.
 */
function* removeFromEnd(
  disk: LogDisk,
  log: string,
  segments: readonly FoundSegment[],
  indexBefore: readonly string[],
): Task<void> {
  const order: string[] = [];
  let previous = indexBefore;
  for (const { baseOffset, generations, hasIndex } of segments) {
    order.push(...generations.map((generation) => batchesFile(log, baseOffset, generation)), ...previous);
    previous = hasIndex ? [indexFile(log, baseOffset)] : [];
  }
  yield* removeAll(disk, [...order, ...previous].reverse());
}

function namesOf(log: string, { baseOffset, generations, hasIndex }: FoundSegment): readonly string[] {
  const batches = generations.map((generation) => batchesFile(log, baseOffset, generation));
  return hasIndex ? [indexFile(log, baseOffset), ...batches] : batches;
}
