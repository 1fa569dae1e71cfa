/**
 * Compaction. A pass finds the last offset of each key in the new segments, then rewrites the segments from the oldest
 * on, and merges small ones. That order removes a key's values before its tombstone, even if the pass is interrupted.
 */

import { readAscii } from "../../storage/ascii.ts";
import { attempt, DiskFailure, type Task, wait } from "../../storage/task.ts";
import { type Batch, type BatchRecord, batchBytesMax, batchHeaderBytes, rewriteBatch } from "../batch/index.ts";
import { FrameReader, frameOf, sealFrame, stepBytes } from "./frames.ts";
import { saltOf } from "./log-disk.ts";
import { indexFile } from "./names.ts";
import { type ProducerBatch, Producers } from "./producers.ts";
import type { RecordWalker } from "./record-walker.ts";
import { readIndex } from "./recovery.ts";
import type { Round } from "./retention.ts";
import { encodeIndex, Segment, segmentBytesMax } from "./segment.ts";
import { damageMessage, type StoredLog } from "./stored-log.ts";

/** Rewritten batches are not compressed. A segment that has grown to this size keeps its other batches as they are. */
const rewrittenBytesMax = 8 * segmentBytesMax;

/** What a key needs in memory besides its bytes. */
const keyOverheadBytes = 64;

/** What one pass has found. */
type Pass = {
  /** The last offset of each key between `cleanOffset` and `endOffset`. */
  readonly keys: Map<string, number>;
  keyBytes: number;
  endOffset: number;
  /** Tombstones below this offset have stayed long enough. */
  readonly expiredOffset: number;
  /** The last committed record stays, as in Kafka. Without it, some consumers would never reach the end of the log. */
  readonly lastOffset: number;
  keptTombstones: boolean;
};

/** The compaction of one log. Its state is not stored: after a start or a truncation, all segments count as new. */
export class Compactor {
  /** Ends the running pass at its next batch. A cancelled compactor is not used again. */
  isCancelled = false;
  /** Below this offset, each key has at most one record, except in batches that could not be rewritten. */
  cleanOffset = 0;
  readonly #stored: StoredLog;
  readonly #walker: RecordWalker;
  readonly #keyBytesMax: number;
  /** The tombstones below `offset` wait since `sinceMs`, which the first `isDue` after their pass sets. */
  #tombstones: { readonly offset: number; sinceMs: number | null } | null = null;
  /** The first batch that could not be rewritten. Later tombstones stay, or its old values would count again. */
  #stuckOffset = Infinity;

  constructor(stored: StoredLog, walker: RecordWalker, keyBytesMax: number) {
    this.#stored = stored;
    this.#walker = walker;
    this.#keyBytesMax = keyBytesMax;
  }

  /** Whether enough is new, or tombstones have expired. */
  isDue(round: Round): boolean {
    if (this.#tombstones !== null) this.#tombstones.sinceMs ??= round.nowMs;
    const boundOffset = this.#boundOffset(round);
    const ready = this.#stored.closed.filter(({ endOffset }) => endOffset <= boundOffset);
    const newBytes = sizeOf(ready.filter(({ endOffset }) => endOffset > this.cleanOffset));
    return (newBytes > 0 && newBytes >= round.settings.dirtyRatio * sizeOf(ready)) || this.#expired(round) > 0;
  }

  /** Runs one pass. It holds `locks.closed` for one segment at a time, so that retention can go on. */
  *compact(round: Round): Task<void> {
    const { locks } = this.#stored;
    const expiredOffset = this.#expired(round);
    const pass: Pass = {
      keys: new Map(),
      keyBytes: 0,
      endOffset: this.cleanOffset,
      expiredOffset,
      lastOffset: round.highWatermark - 1,
      keptTombstones: false,
    };
    const boundOffset = this.#boundOffset(round);
    for (let hasMore = true; hasMore;) hasMore = yield* locks.closed.hold(this.#findKeys(pass, boundOffset));
    for (let offset = 0; offset < pass.endOffset;) {
      offset = yield* locks.closed.hold(this.#rewriteFrom(offset, pass, round.settings.segmentBytes));
    }
    this.cleanOffset = pass.endOffset;
    if (expiredOffset > 0) this.#tombstones = null;
    if (pass.keptTombstones) this.#tombstones ??= { offset: pass.endOffset, sinceMs: null };
  }

  /** The end of the records that are committed, and old enough. */
  #boundOffset({ ages, highWatermark, settings: { compactionLagMs } }: Round): number {
    if (compactionLagMs === 0) return highWatermark;
    const { closed, open } = this.#stored;
    const young = closed.find(
      ({ endOffset }) => endOffset > this.cleanOffset && ages.below(endOffset) < compactionLagMs,
    );
    return Math.min(highWatermark, (young ?? open).baseOffset);
  }

  #expired({ nowMs, neededOffset, settings }: Round): number {
    const { offset = 0, sinceMs = null } = this.#tombstones ?? {};
    return sinceMs !== null && nowMs - sinceMs >= settings.tombstoneMs && offset <= neededOffset ? offset : 0;
  }

  /** Adds the keys of the next segment. Returns whether another one may follow. */
  *#findKeys(pass: Pass, boundOffset: number): Task<boolean> {
    const segment = this.#stored.segmentAt(pass.endOffset);
    if (this.isCancelled || segment === this.#stored.open || segment.endOffset > boundOffset) return false;
    const reader = yield* this.#readerOf(segment, segment.positionOf(pass.endOffset));
    while (reader.position < segment.sizeBytes) {
      const batch = yield* next(reader, segment);
      if (batch.header.lastOffset < pass.endOffset) continue;
      yield* this.#walker.walk(batch, ({ key, offset }) => {
        if (key === null || offset < pass.endOffset) return true;
        const { size } = pass.keys;
        pass.keys.set(textOf(key), offset);
        if (pass.keys.size > size) pass.keyBytes += keyOverheadBytes + key.length;
        pass.endOffset = offset + 1;
        return pass.keyBytes < this.#keyBytesMax;
      });
      if (this.isCancelled || pass.keyBytes >= this.#keyBytesMax) return false;
      pass.endOffset = batch.header.lastOffset + 1;
    }
    return true;
  }

  /** Rewrites the segments from `offset` on that fit into one. Returns where the next rewrite starts. */
  *#rewriteFrom(offset: number, pass: Pass, segmentBytes: number): Task<number> {
    const stored = this.#stored;
    const sources: Segment[] = [];
    let leftBytes = segmentBytes;
    for (const segment of stored.closed.filter(({ endOffset }) => endOffset > offset)) {
      leftBytes -= segment.sizeBytes;
      if (segment.baseOffset >= pass.endOffset || (leftBytes < 0 && sources.length > 0)) break;
      sources.push(segment);
    }
    const [first] = sources;
    if (first === undefined || this.isCancelled) return Infinity;
    yield* stored.sweep();
    const target = new Segment(stored.name, first.baseOffset, first.generation + 1);
    const copied = yield* attempt(this.#copy(sources, target, pass));
    if (copied.ok && copied.value) yield* this.#commit(sources, target);
    else stored.garbage.push(target.file);
    yield* stored.sweep();
    if (!copied.ok) throw new DiskFailure(copied.error);
    return sources.at(-1)?.endOffset ?? Infinity;
  }

  /** Writes what remains of `sources`, durably. Returns whether `target` should replace them. */
  *#copy(sources: readonly Segment[], target: Segment, pass: Pass): Task<boolean> {
    const { disk } = this.#stored;
    const producers = new Producers(yield* this.#producersAfter(sources.at(-1) ?? target));
    let isChanged = sources.length > 1;
    let flushedBytes = 0;
    for (const source of sources) {
      const reader = yield* this.#readerOf(source, 0);
      while (reader.position < source.sizeBytes) {
        if (this.isCancelled) return false;
        const batch = yield* next(reader, source);
        const { header } = batch;
        const bytes = yield* this.#filter(batch, pass, target.sizeBytes < rewrittenBytesMax);
        // Even without records, a batch marks the start of an epoch, the end of a segment, or a producer's state.
        const isNeeded =
          bytes.length > batchHeaderBytes ||
          header.leaderEpoch !== target.epochs.at(-1)?.epoch ||
          header.lastOffset + 1 === sources.at(-1)?.endOffset ||
          producers.has(header);
        isChanged ||= !isNeeded || bytes !== batch.bytes;
        if (!isNeeded) continue;
        const frame = frameOf(bytes);
        sealFrame(frame, target.sizeBytes, target.sizeBytes, saltOf(disk, this.#stored.name));
        disk.append(target.file, frame);
        target.add({ ...header, sizeBytes: bytes.length });
        // The disk keeps appended bytes in memory until their flush.
        if (target.sizeBytes - flushedBytes < 4 * stepBytes) continue;
        yield* wait((done) => disk.flush(target.file, done));
        flushedBytes = target.sizeBytes;
      }
    }
    if (isChanged) yield* wait((done) => disk.flush(target.file, done));
    return isChanged;
  }

  *#readerOf(segment: Segment, position: number): Task<FrameReader> {
    if (!(yield* this.#stored.isForeignFile(segment)))
      return new FrameReader(this.#stored.disk, segment.file, position);
    throw new DiskFailure({ kind: "failed", message: damageMessage(segment, 0) });
  }

  /** Returns a batch without its obsolete records, or its own bytes if it has none or cannot be rewritten. */
  *#filter(batch: Batch, pass: Pass, mayGrow: boolean): Task<Uint8Array> {
    const bytesMax = Math.max(batch.bytes.length, mayGrow ? batchBytesMax : 0);
    const kept: BatchRecord[] = [];
    let keptBytes = batchHeaderBytes;
    let isChanged = false;
    const isReadable = yield* this.#walker.walk(batch, (record) => {
      if (this.#isObsolete(record, pass)) {
        isChanged = true;
      } else {
        keptBytes += record.encoded.length;
        if (keptBytes <= bytesMax) kept.push(record);
      }
      return true;
    });
    if (isReadable && !isChanged) return batch.bytes;
    if (isReadable && keptBytes <= bytesMax) return rewriteBatch(batch, kept);
    this.#stuckOffset = Math.min(this.#stuckOffset, batch.header.baseOffset);
    return batch.bytes;
  }

  #isObsolete({ key, value, offset }: BatchRecord, pass: Pass): boolean {
    if (key === null || offset === pass.lastOffset) return false;
    if ((pass.keys.get(textOf(key)) ?? -1) > offset) return true;
    if (value !== null || offset >= this.#stuckOffset) return false;
    if (offset < pass.expiredOffset) return true;
    pass.keptTombstones = true;
    return false;
  }

  /** Replaces the first source's index, which decides which files count after a power cut. */
  *#commit(sources: readonly Segment[], target: Segment): Task<void> {
    const stored = this.#stored;
    const saved = yield* attempt(this.#saveIndex(target, sources.at(-1) ?? target));
    if (!saved.ok) {
      // Either index may be on the disk. Without one, recovery takes the oldest generation.
      stored.discard(target);
      throw new DiskFailure(saved.error);
    }
    yield* stored.locks.access.hold(swap(stored, sources, target));
  }

  *#saveIndex(segment: Segment, lastSource: Segment): Task<void> {
    const { disk, name } = this.#stored;
    const index = encodeIndex(this.#stored.disk, name, { segment, producers: yield* this.#producersAfter(lastSource) });
    yield* wait((done) => disk.replace(indexFile(name, segment.baseOffset), index, done));
  }

  /** The producers at the end of a closed segment. A truncation can bring them back, so the present ones do not suffice. */
  *#producersAfter({ baseOffset, endOffset }: Segment): Task<readonly ProducerBatch[]> {
    const { disk, name, producers } = this.#stored;
    const index = yield* readIndex(disk, name, baseOffset);
    return index?.producers ?? producers.batches().filter(({ lastOffset }) => lastOffset < endOffset);
  }
}

/** Replaces the sources in memory. It is a task so that it can wait for reads to end. */
function* swap(stored: StoredLog, sources: readonly Segment[], target: Segment): Task<void> {
  const place = stored.closed.findIndex(({ baseOffset }) => baseOffset === target.baseOffset);
  for (const source of stored.closed.splice(place, sources.length, target)) {
    if (source.baseOffset === target.baseOffset) stored.garbage.push(source.file);
    else stored.discard(source);
  }
}

function* next(reader: FrameReader, segment: Segment): Task<Batch> {
  const batch = yield* reader.next();
  if (batch === null) throw new DiskFailure({ kind: "failed", message: damageMessage(segment, reader.position) });
  return batch;
}

function sizeOf(segments: readonly Segment[]): number {
  return segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

/** Different keys give different texts, since each byte becomes one character. */
function textOf(key: Uint8Array): string {
  return readAscii(key, 0, key.length);
}
