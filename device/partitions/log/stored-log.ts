/** The durable part of a log, and the operations that change its files. The caller runs them under `locks`. */

import { countLeading } from "../../lists.ts";
import { attempt, DiskFailure, Lock, type Task, unlessMissing, wait } from "../../storage/task.ts";
import type { Batch, BatchHeader } from "../batch/index.ts";
import { FrameReader, sealFrame } from "./frames.ts";
import type { LogDamage, Read } from "./log.ts";
import { type LogDisk, saltOf } from "./log-disk.ts";
import { batchesFile, findRemnants, findSegments, indexFile, lostFile, type Remnant } from "./names.ts";
import { Producers } from "./producers.ts";
import { emptyLog, erase, filesOf, type Recovered, recover, removeAll, writeStart } from "./recovery.ts";
import { keepingRemnants } from "./remnants.ts";
import type { LogRules } from "./rules.ts";
import { encodeIndex, pointSpacingBytes, Segment } from "./segment.ts";
import type { Entry } from "./tail.ts";

/** The segments of one log. */
export class StoredLog {
  readonly disk: LogDisk;
  readonly name: string;
  /** A task that needs both takes `closed` first. */
  readonly locks = {
    /** For removing or rewriting segments, and for the garbage. */
    closed: new Lock(),
    /** For writes, for reads, and for changing the list of segments. */
    access: new Lock(),
  };
  /** Oldest first. Each ends where the next one starts, and none is empty. */
  closed: Segment[] = [];
  open: Segment;
  /** The producers at the end of the durable batches. */
  producers = new Producers();
  startOffset = 0;
  /** See `Log.recordedStartOffset`. */
  recordedStartOffset = 0;
  /** That in the start file. It is lower only while the disk is too full for that file. */
  savedStartOffset = 0;
  damage: LogDamage | null = null;
  /** The offset of the latest read that found a damaged batch. `null` after a recovery, a truncation and a reset. */
  damagedOffset: number | null = null;
  /** Files to remove, in this order, before any other segment is removed or rewritten. */
  readonly garbage: string[] = [];
  /** The names of the remnants on the disk. */
  readonly remnants: Set<string> = new Set();
  /** Whether the files have damage that the next truncation or reset is meant to repair. */
  #awaitsRepair = false;
  /** The batches in the open file after its durable part. Empty after a flush, also after one that failed. */
  #unflushed: BatchHeader[] = [];
  #unflushedBytes = 0;
  /** Whether a flush failed, so that the open file has unknown bytes after its durable part. */
  #isTorn = false;
  /** Whether the next segment may exist on the disk. The open one must then get no further batch. */
  #isRolling = false;
  /** Whether the file that records a loss may exist. */
  #hasLostFile = false;

  constructor(disk: LogDisk, name: string, recovered: Recovered) {
    this.disk = disk;
    this.name = name;
    this.open = recovered.open;
    this.#adopt(recovered);
  }

  get sizeBytes(): number {
    return this.closed.reduce((sum, { sizeBytes }) => sum + sizeBytes, this.open.sizeBytes);
  }

  /** The end of the batches that were passed to the disk, flushed or not. */
  get writtenOffset(): number {
    const last = this.#unflushed.at(-1);
    return last === undefined ? this.open.endOffset : last.lastOffset + 1;
  }

  /** The first segment that ends after `offset`, or else the open one. */
  segmentAt(offset: number): Segment {
    return this.closed[countLeading(this.closed, ({ endOffset }) => endOffset <= offset)] ?? this.open;
  }

  /** Appends the batches that follow `writtenOffset`. Only the segments that this closes are flushed. */
  *write(entries: readonly Entry[], segmentBytes: number): Task<void> {
    yield* this.#repair();
    if (this.#isRolling) yield* this.roll();
    const salt = saltOf(this.disk, this.name);
    for (const { header, frame } of entries) {
      if (this.open.sizeBytes + this.#unflushedBytes >= segmentBytes) yield* this.roll();
      if (this.open.sizeBytes + this.#unflushedBytes === 0) yield* this.#beginAt(header.baseOffset);
      sealFrame(frame, this.open.sizeBytes + this.#unflushedBytes, this.open.sizeBytes, salt);
      this.disk.append(this.open.file, frame);
      this.#unflushed.push(header);
      this.#unflushedBytes += frame.length;
    }
  }

  /** Makes the written batches durable. After a failure they must be written again. */
  *flush(): Task<void> {
    if (this.#unflushed.length === 0) return;
    const flushed = yield* attempt(wait((done) => this.disk.flush(this.open.file, done)));
    const headers = this.#unflushed;
    this.#unflushed = [];
    this.#unflushedBytes = 0;
    this.#isTorn = !flushed.ok;
    if (!flushed.ok) throw new DiskFailure(flushed.error);
    for (const header of headers) {
      this.open.add(header);
      this.producers.add(header);
    }
    // A replica gets batches again only after it has reported its loss.
    if (this.#hasLostFile) this.#hasLostFile = !(yield* attempt(removeAll(this.disk, [lostFile(this.name)]))).ok;
  }

  /** Closes the open segment, unless it is empty. */
  *roll(): Task<void> {
    yield* this.#repair();
    yield* this.flush();
    if (this.open.sizeBytes === 0) return;
    this.#isRolling = true;
    const next = new Segment(this.name, this.open.endOffset);
    const index = encodeIndex(this.disk, this.name, { segment: this.open, producers: this.producers.batches() });
    yield* wait((done) => this.disk.replace(next.file, new Uint8Array(0), done));
    yield* wait((done) => this.disk.replace(indexFile(this.name, this.open.baseOffset), index, done));
    this.closed.push(this.open);
    this.open = next;
    this.#isRolling = false;
  }

  /** See `Log.read`. It reads from one segment; `offset` must be below the end of the durable batches. */
  *read(offset: number, boundOffset: number, bytesMax: number): Task<Read> {
    const segment = this.segmentAt(offset);
    const read = yield* attempt(this.#readSegment(segment, offset, boundOffset, bytesMax));
    if (read.ok && read.value.kind === "damaged") {
      this.#awaitsRepair = true;
      this.damagedOffset = offset;
    }
    if (read.ok) return read.value;
    const resumeOffset = segment.points.offsets.find((each) => each > offset) ?? segment.endOffset;
    return { kind: "failed", error: read.error, resumeOffset };
  }

  *#readSegment(segment: Segment, offset: number, boundOffset: number, bytesMax: number): Task<Read> {
    const position = segment.positionOf(offset);
    const chunkBytes = Math.min(pointSpacingBytes + bytesMax, segment.sizeBytes - position);
    const reader = new FrameReader(this.disk, segment.file, position, chunkBytes);
    const found = yield* seek(reader, offset);
    let { batch } = found;
    const resumeOffset = Math.min(batch?.header.baseOffset ?? Infinity, segment.endOffset);
    if (resumeOffset > offset) {
      if (found.damagedPosition !== null) return damaged(segment, found.damagedPosition, resumeOffset);
      // Only in the segment's own file is a gap the work of compaction.
      const isForeign = resumeOffset === segment.endOffset || (yield* this.isForeignFile(segment));
      if (isForeign) return damaged(segment, 0, segment.endOffset);
    }
    const batches: Uint8Array[] = [];
    let leftBytes = bytesMax;
    while (batch !== null && batch.header.lastOffset < Math.min(boundOffset, segment.endOffset)) {
      leftBytes -= batch.bytes.length;
      if (leftBytes < 0 && batches.length > 0) break;
      batches.push(batch.bytes);
      batch = reader.nextInMemory();
    }
    return { kind: "batches", batches };
  }

  /** Whether a segment's file begins with another batch than its first. Another segment's frames are valid in it too. */
  *isForeignFile({ file, firstOffset }: Segment): Task<boolean> {
    const first = yield* new FrameReader(this.disk, file, 0, 0).next();
    return first !== null && first.header.baseOffset !== firstOffset;
  }

  /** Drops the closed segments below `offset`, on purpose. Their files become garbage. */
  dropBefore(offset: number): void {
    for (const segment of this.closed.splice(
      0,
      countLeading(this.closed, ({ endOffset }) => endOffset <= offset),
    )) {
      this.discard(segment);
      this.#raiseStart(segment.endOffset);
    }
  }

  /** Adds the files of a segment to the garbage. The index goes first, since an index without batches means a loss. */
  discard({ baseOffset, file }: Segment): void {
    this.garbage.push(indexFile(this.name, baseOffset), file);
  }

  /** Removes the garbage. */
  *sweep(): Task<void> {
    while (this.garbage.length > 0) {
      yield* removeAll(this.disk, this.garbage.slice(0, 1));
      this.garbage.shift();
    }
  }

  /** Raises the start to an offset up to which the log is durable. */
  *saveStart(offset: number): Task<void> {
    if (offset <= this.savedStartOffset) return;
    yield* writeStart(this.disk, this.name, offset);
    this.savedStartOffset = offset;
    this.#raiseStart(offset);
  }

  /** Removes the batches that end after `offset`. Returns the offset from which no batch in memory may remain. */
  *truncate(offset: number, rules: LogRules): Task<number> {
    yield* this.sweep();
    // A full disk must not prevent a truncation.
    yield* attempt(this.flush());
    yield* this.#repair();
    if (offset >= this.open.endOffset) return offset;
    this.#adopt(yield* recover(this.#cuttingDisk, this.name, yield* filesOf(this.disk, this.name), rules, offset));
    return this.open.endOffset;
  }

  /** Removes all batches. At offset 0, only remnants and the record of a loss stay on the disk. */
  *reset(offset: number): Task<void> {
    yield* this.sweep();
    yield* erase(this.#cuttingDisk, this.name, offset);
    this.#adopt(emptyLog(this.name, offset, this.damage));
  }

  /** Removes all files. */
  *remove(): Task<void> {
    this.#awaitsRepair = false;
    this.discardRemnants(() => true);
    yield* this.reset(0);
    yield* removeAll(this.disk, [lostFile(this.name)]);
  }

  /** Adds some remnants to the garbage. */
  discardRemnants(isObsolete: (remnant: Remnant) => boolean): void {
    for (const { file } of findRemnants(this.remnants).filter(isObsolete)) {
      this.remnants.delete(file);
      this.garbage.push(file);
    }
  }

  get #cuttingDisk(): LogDisk {
    return this.#awaitsRepair ? keepingRemnants(this.disk, this.remnants) : this.disk;
  }

  /** Renames the empty open segment for a first batch that follows a gap, as in the copy of a compacted log. */
  *#beginAt(offset: number): Task<void> {
    const { disk, name } = this;
    const { baseOffset, generation } = this.open;
    if (offset <= baseOffset + generation) return;
    const renamed = new Segment(name, baseOffset, offset - baseOffset);
    yield* wait((done) => disk.replace(renamed.file, new Uint8Array(0), done));
    // Recovery takes the lowest generation, and a failed attempt may have left another one.
    const found = findSegments(yield* filesOf(disk, name)).find((each) => each.baseOffset === baseOffset);
    const files = found?.generations.map((each) => batchesFile(name, baseOffset, each)) ?? [];
    const others = files.filter((file) => file !== renamed.file);
    yield* removeAll(disk, others);
    this.open = renamed;
  }

  *#repair(): Task<void> {
    if (!this.#isTorn) return;
    yield* unlessMissing((done) => this.disk.truncate(this.open.file, this.open.sizeBytes, done));
    this.#isTorn = false;
  }

  #raiseStart(offset: number): void {
    this.recordedStartOffset = Math.max(this.recordedStartOffset, offset);
    this.startOffset = Math.max(this.startOffset, offset);
  }

  #adopt({ closed, open, producers, startOffset, recordedStartOffset, damage, remnants }: Recovered): void {
    this.closed = [...closed];
    this.open = open;
    // An index does not record whether producers had been dropped.
    this.producers = new Producers(producers, open.baseOffset === 0);
    this.startOffset = startOffset;
    this.recordedStartOffset = recordedStartOffset;
    this.savedStartOffset = recordedStartOffset;
    this.damage = damage;
    this.damagedOffset = null;
    for (const file of remnants) this.remnants.add(file);
    this.#awaitsRepair = damage?.kind === "lost" && damage.offset < open.endOffset;
    this.#unflushed = [];
    this.#unflushedBytes = 0;
    this.#isTorn = false;
    this.#isRolling = false;
    this.#hasLostFile = damage?.kind === "lost";
  }
}

/** Finds the first intact batch that ends after `offset`, and the start of any damage directly before it. */
function* seek(reader: FrameReader, offset: number): Task<{ batch: Batch | null; damagedPosition: number | null }> {
  let damagedPosition: number | null = null;
  for (;;) {
    const batch = yield* reader.next();
    if (batch === null) {
      damagedPosition ??= reader.position;
      if (!(yield* reader.skip())) return { batch, damagedPosition };
    } else if (batch.header.lastOffset < offset) damagedPosition = null;
    else return { batch, damagedPosition };
  }
}

function damaged(segment: Segment, position: number, resumeOffset: number): Read {
  return { kind: "damaged", message: damageMessage(segment, position), resumeOffset };
}

/** Describes a frame that is not valid although it is durable. */
export function damageMessage({ file }: Segment, position: number): string {
  return `${file} is damaged at byte ${position}. Check the card or disk.`;
}
