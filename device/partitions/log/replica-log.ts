/**
 * One replica's log. Replication needs the result of an append at once, but the disk is slow and can fail, and writes,
 * reads, truncation, retention and compaction all use the same files. So `append` only adds a batch to the tail in memory.
 * All work on the disk runs as tasks, which the locks of `StoredLog` put in order. Batches that arrive during a flush share
 * the next one.
 *
 * Every batch between `durableOffset` and `endOffset` is in memory, so it can be read at once, and written again after a
 * failure. While a truncation, a reset or a removal is pending, appends are refused, and no further batches are written.
 *
 * For example, both offsets are 100, and a follower appends a batch of five records. `endOffset` is 105 at once, and
 * `durableOffset` follows when the flush completes. If `truncate(100)` is called during that flush, it waits for the lock,
 * and `append` returns `busy` meanwhile. Afterwards both offsets are 100 again, and the epochs and producers are derived
 * from the batches that remain.
 */

import { countLeading } from "../../lists.ts";
import { success } from "../../storage/disk.ts";
import type { DiskError, DiskResult, DiskRoom, Done } from "../../storage/index.ts";
import { attempt, DiskFailure, type Lock, run, type Task } from "../../storage/task.ts";
import { type Batch, type BatchHeader, type Decompressors, readBatchHeader, stampBatch } from "../batch/index.ts";
import { Ages } from "./ages.ts";
import type { SavedMark } from "./checkpoint.ts";
import { Compactor } from "./compaction.ts";
import { frameOf, prefixBytes, stepBytes } from "./frames.ts";
import type { Log, LogDamage, LogSettings, Maintenance, Read, Refusal, SequenceCheck, TimedOffset } from "./log.ts";
import { defaultLogSettings } from "./log.ts";
import type { LogDisk } from "./log-disk.ts";
import { findRemnants, type Remnant } from "./names.ts";
import { Producers } from "./producers.ts";
import { RecordWalker } from "./record-walker.ts";
import type { Recovered } from "./recovery.ts";
import { deleteBefore, type Round, retain } from "./retention.ts";
import type { LogRules } from "./rules.ts";
import { addEpoch, type EpochStart, segmentBytesMax } from "./segment.ts";
import { StoredLog } from "./stored-log.ts";
import { type Memory, Tail } from "./tail.ts";

/** What all logs of a disk share. */
export type Shared = {
  readonly disk: LogDisk;
  readonly decompressors: Decompressors;
  readonly rules: LogRules;
  readonly memory: Memory;
  readonly memoryBytesMax: number;
  /** Each log's share of the producers that a board remembers. */
  readonly producersMax: () => number;
  readonly roomAfter: (bytes: number) => DiskRoom;
  /** They limit the memory for reads from the disk, for the expanded batches of searches, and for compaction. */
  readonly locks: { readonly reads: Lock; readonly searches: Lock; readonly compaction: Lock };
  readonly onAppend: (log: ReplicaLog) => void;
  readonly onBatch: ((log: Log, batch: Batch, isNew: boolean) => void) | undefined;
  readonly onChange: (log: Log) => void;
  readonly onError: (log: Log, error: DiskError) => void;
};

/** A read returns at most this much, or one larger batch. */
const readBytesMax = 1_024 * 1_024;

const waitingReadsMax = 512;
/** Without `flushes`, a log is flushed at this size, and after the time that Linux takes. */
const lazyBytesMax = 1_024 * 1_024;
const lazyMsMax = 30_000;
const compactAgainAfterMs = 60_000;

const almostFull: DiskError = {
  kind: "full",
  message:
    "The disk is almost full, and Raft's log needs the rest. Delete records or topics, or lower their retention.",
};

/** See `Log`. */
export class ReplicaLog implements Log {
  readonly name: string;
  readonly tail: Tail;
  readonly recoveredHighWatermark: number;
  endOffset = 0;
  #settings = defaultLogSettings;
  readonly #ages: Ages;
  readonly #shared: Shared;
  readonly #stored: StoredLog;
  /** Both include the batches that are not durable. Epochs may start below `startOffset`. */
  #epochs: EpochStart[] = [];
  #producers = new Producers();
  #compactor: Compactor;
  /** The truncations, resets and removals that have not succeeded yet. Nothing else changes the files meanwhile. */
  readonly #cuts: (() => Task<void>)[] = [];
  /** The failure of the last write or cut; `null` after the next that succeeds. */
  #fault: DiskError | null = null;
  #isRemoved = false;
  /** The tasks of which one at most is queued. A write leaves this set when it starts, the others when they end. */
  readonly #queued = new Set<"write" | "retry" | "retention" | "compaction">();
  /** Whether the next write flushes, whatever the settings are. */
  #mustFlush = false;
  /** When `maintain` first saw batches that are not durable; `null` after a flush. */
  #pendingSinceMs: number | null = null;
  #compactionFailedMs = -Infinity;

  constructor(shared: Shared, name: string, recovered: Recovered, saved: readonly SavedMark[]) {
    this.name = name;
    this.tail = new Tail(shared.memory);
    this.#shared = shared;
    this.#stored = new StoredLog(shared.disk, name, recovered);
    this.#compactor = this.#createCompactor();
    this.#derive();
    const valid = saved.filter(([offset, epoch]) => offset <= this.endOffset && this.epochBelow(offset) === epoch);
    this.#ages = new Ages(valid.map(([offset, , ageMs]) => ({ offset, ageMs })));
    // A log that has lost committed records must not pass its end off as the high watermark.
    this.recoveredHighWatermark = valid.at(-1) === saved.at(-1) ? (valid.at(-1)?.[0] ?? 0) : 0;
  }

  get settings(): LogSettings {
    return this.#settings;
  }

  set settings(settings: LogSettings) {
    const startsFlushing = settings.flushes && !this.#settings.flushes;
    this.#settings = settings;
    if (startsFlushing) this.write();
  }

  get startOffset(): number {
    return this.#stored.startOffset;
  }

  get recordedStartOffset(): number {
    return this.#stored.recordedStartOffset;
  }

  get durableOffset(): number {
    return this.#stored.open.endOffset;
  }

  get lastEpoch(): number {
    return this.#epochs.at(-1)?.epoch ?? -1;
  }

  get sizeBytes(): number {
    return this.#stored.sizeBytes;
  }

  get damage(): LogDamage | null {
    return this.#stored.damage;
  }

  get hasDamagedBatch(): boolean {
    return (this.#stored.damagedOffset ?? -1) >= this.startOffset;
  }

  get remnants(): readonly Remnant[] {
    return findRemnants(this.#stored.remnants);
  }

  get refusal(): Refusal | null {
    if (this.#fault !== null) return this.#fault.kind === "full" ? "full" : "failed";
    if (this.#room === "none") return "full";
    const isBehind = this.#shared.memory.pendingBytes >= this.#shared.memoryBytesMax / 2;
    return isBehind || this.#isCut ? "busy" : null;
  }

  get canLead(): boolean {
    return this.#fault === null && this.#room === "ample";
  }

  get #room(): DiskRoom {
    return this.#shared.roomAfter(this.#shared.memory.pendingBytes);
  }

  get #isCut(): boolean {
    return this.#cuts.length > 0 || this.#isRemoved;
  }

  append(batch: Uint8Array, leaderEpoch?: number): Refusal | null {
    // Leaders stop first, so that their followers can still catch up and stay in sync.
    if (leaderEpoch !== undefined && this.#room !== "ample") {
      this.#shared.onError(this, almostFull);
      return "full";
    }
    const { refusal } = this;
    if (refusal !== null) return refusal;
    const frame = frameOf(batch);
    const bytes = frame.subarray(prefixBytes);
    if (leaderEpoch !== undefined) stampBatch(bytes, this.endOffset, leaderEpoch);
    const header = headerOf(bytes);
    const isInOrder = header.baseOffset >= this.endOffset && header.leaderEpoch >= this.lastEpoch;
    if (!isInOrder || !Number.isSafeInteger(header.lastOffset + 1)) return "misplaced";
    this.#shared.onBatch?.(this, { header, bytes }, leaderEpoch !== undefined);
    this.tail.push({ header, bytes, frame, fromOffset: this.endOffset });
    this.#add(header);
    this.#shared.onAppend(this);
    return null;
  }

  checkSequence(batch: Uint8Array, isFromZero = false): SequenceCheck {
    return this.#producers.check(headerOf(batch), isFromZero);
  }

  endOfEpoch(epoch: number): { readonly epoch: number; readonly endOffset: number } {
    const count = countLeading(this.#epochs, (start) => start.epoch <= epoch);
    return { epoch: this.#epochs[count - 1]?.epoch ?? epoch, endOffset: this.#epochs[count]?.offset ?? this.endOffset };
  }

  epochBelow(offset: number): number {
    return this.#epochs[countLeading(this.#epochs, (start) => start.offset < offset) - 1]?.epoch ?? -1;
  }

  read(offset: number, boundOffset: number, bytesMax: number, done: (result: Read) => void): void {
    run(this.#read(offset, boundOffset, Math.max(0, Math.min(bytesMax, readBytesMax))), (result) =>
      done(result.ok ? result.value : { kind: "failed", error: result.error }),
    );
  }

  findTime(timestampMs: number, boundOffset: number, done: Done<TimedOffset | null>): void {
    run(this.#search(timestampMs, boundOffset), done);
  }

  truncate(offset: number, done: Done<null>): void {
    if (offset >= this.endOffset && !this.#isCut) done(success);
    else this.#cut(() => this.#truncate(offset), done);
  }

  reset(offset: number, done: Done<null>): void {
    this.#cut(() => this.#reset(offset), done);
  }

  /** See `Logs.remove`. */
  remove(done: Done<null>): void {
    this.#cut(() => this.#remove(), done);
  }

  deleteBefore(offset: number, done: Done<null>): void {
    this.#start(this.#exclusively(this.#deleteBefore(offset)), done);
  }

  maintain(maintenance: Maintenance): void {
    const { nowMs, highWatermark, isLeader } = maintenance;
    if (this.#isCut) {
      if (this.#fault !== null) this.#once("retry", this.#exclusively(this.#runCuts()));
      return;
    }
    for (const each of [this.#producers, this.#stored.producers]) each.expire(nowMs, this.#shared.producersMax());
    if (this.tail.pendingBytes > 0) this.#pendingSinceMs ??= nowMs;
    if (this.#fault !== null || nowMs - (this.#pendingSinceMs ?? nowMs) >= lazyMsMax) {
      this.#mustFlush = true;
      this.write();
    }
    const { closed, open } = this.#stored;
    const agedOffsets = [...closed.map(({ endOffset }) => endOffset), open.baseOffset + 1];
    this.#ages.advance(nowMs, Math.min(highWatermark, this.durableOffset), agedOffsets);
    const limits = isLeader ? {} : { retentionMs: Infinity, retentionBytes: Infinity };
    const settings = { ...this.settings, ...limits, segmentBytes: this.#segmentBytes };
    const round = { ...maintenance, settings, ages: this.#ages };
    this.#once("retention", this.#stored.locks.closed.hold(this.#retain(round)));
    const mayCompact = this.settings.compacts && nowMs - this.#compactionFailedMs >= compactAgainAfterMs;
    if (!mayCompact || !this.#compactor.isDue(round)) return;
    this.#once("compaction", this.#shared.locks.compaction.hold(this.#compact(this.#compactor, round)));
  }

  /** This log's part of the checkpoint. */
  savedMarks(): readonly SavedMark[] {
    const marks = this.#ages.marks.filter(({ offset }) => offset > this.startOffset);
    return marks.map(({ offset, ageMs }) => [offset, this.epochBelow(offset), ageMs]);
  }

  /** Writes the appended batches. Those that arrive during a flush share the next one. */
  write(): void {
    if (this.#queued.has("write")) return;
    this.#queued.add("write");
    this.#start(this.#stored.locks.access.hold(this.#writeQueued()));
  }

  get #segmentBytes(): number {
    return Math.min(this.settings.segmentBytes, segmentBytesMax);
  }

  *#writeQueued(): Task<void> {
    this.#queued.delete("write");
    if (this.#isCut) return;
    const { memory, memoryBytesMax } = this.#shared;
    const isLarge = this.tail.pendingBytes >= lazyBytesMax || memory.pendingBytes >= memoryBytesMax / 4;
    yield* this.#write(this.settings.flushes || this.#mustFlush || isLarge);
  }

  *#write(flushes: boolean): Task<void> {
    const stored = this.#stored;
    yield* this.#watched(stored.write(this.tail.after(stored.writtenOffset), this.#segmentBytes));
    if (!flushes) return;
    yield* this.#watched(stored.flush());
    this.#fault = null;
    this.#mustFlush = false;
    this.#pendingSinceMs = null;
  }

  /** Refuses appends after a failure of `task`. */
  *#watched(task: Task<void>): Task<void> {
    const result = yield* attempt(task);
    if (result.ok) return;
    this.#fault = result.error;
    throw new DiskFailure(result.error);
  }

  *#read(offset: number, boundOffset: number, bytesMax: number): Task<Read> {
    const read = this.#readFromMemory(offset, boundOffset, bytesMax);
    if (read !== null) return read;
    const { reads } = this.#shared.locks;
    if (reads.waiting >= waitingReadsMax) throw this.#failure("too many reads are waiting for the disk");
    return yield* reads.hold(this.#stored.locks.access.hold(this.#readLocked(offset, boundOffset, bytesMax)));
  }

  *#readLocked(offset: number, boundOffset: number, bytesMax: number): Task<Read> {
    if (this.#isCut) throw this.#failure("it is being truncated");
    // The log may have changed while this read waited.
    const read = this.#readFromMemory(offset, boundOffset, bytesMax);
    return read ?? (yield* this.#stored.read(offset, boundOffset, bytesMax));
  }

  #readFromMemory(offset: number, boundOffset: number, bytesMax: number): Read | null {
    if (offset < this.startOffset || offset > this.endOffset) return { kind: "out-of-range" };
    if (offset >= Math.min(boundOffset, this.endOffset)) return { kind: "batches", batches: [] };
    if (offset < this.tail.fromOffset) return null;
    return { kind: "batches", batches: this.tail.read(offset, boundOffset, bytesMax) };
  }

  *#search(timestampMs: number, boundOffset: number): Task<TimedOffset | null> {
    const { searches } = this.#shared.locks;
    if (searches.waiting >= waitingReadsMax) throw this.#failure("too many searches by time are waiting");
    return yield* searches.hold(this.#findTime(timestampMs, boundOffset));
  }

  *#findTime(timestampMs: number, boundOffset: number): Task<TimedOffset | null> {
    const walker = new RecordWalker(this.#shared.disk, this.#shared.decompressors);
    // The previous search may have expanded a batch in this turn.
    if (this.#shared.locks.searches.waiting > 0) yield* walker.pause();
    const found: TimedOffset[] = [];
    for (let from = 0; ;) {
      from = Math.max(from, this.startOffset);
      const segments = [...this.#stored.closed, this.#stored.open];
      const segment = segments.find(({ endOffset, newestMs }) => endOffset > from && newestMs >= timestampMs);
      from = Math.max(from, segment?.offsetOfTime(timestampMs) ?? this.durableOffset);
      const read = yield* this.#read(from, boundOffset, stepBytes);
      if (read.kind === "damaged") throw this.#failure(read.message);
      if (read.kind === "failed") throw new DiskFailure(read.error);
      if (read.kind === "out-of-range" && from < this.startOffset) continue;
      if (read.kind !== "batches" || read.batches.length === 0) return null;
      for (const bytes of read.batches) {
        const header = headerOf(bytes);
        const { leaderEpoch, baseOffset, maxTimestamp } = header;
        if (maxTimestamp >= timestampMs) {
          const isReadable = yield* walker.walk({ header, bytes }, ({ offset, timestamp }) => {
            if (offset >= from && timestamp >= timestampMs) found.push({ offset, timestampMs: timestamp, leaderEpoch });
            return found.length === 0;
          });
          // The start of the batch is a safe answer: a consumer misses no record.
          if (!isReadable) return { offset: Math.max(from, baseOffset), timestampMs: maxTimestamp, leaderEpoch };
          if (found[0] !== undefined) return found[0];
        }
        from = header.lastOffset + 1;
      }
    }
  }

  *#retain(round: Round): Task<void> {
    if (this.#isCut) return;
    this.#stored.discardRemnants((remnant) => this.#isObsolete(remnant));
    const retained = yield* attempt(retain(this.#stored, round, this.#shared.rules));
    if (retained.ok) return;
    // Closing a segment flushes it, so batches may have to be written again.
    this.#mustFlush = true;
    this.write();
    throw new DiskFailure(retained.error);
  }

  /** A log that has the last batch of a remnant has also fetched all before it. */
  #isObsolete({ endOffset, epoch }: Remnant): boolean {
    const isFetched = endOffset <= this.durableOffset && this.epochBelow(endOffset) === epoch;
    return isFetched || endOffset <= this.recordedStartOffset;
  }

  *#compact(compactor: Compactor, round: Round): Task<void> {
    const compacted = yield* attempt(compactor.compact(round));
    this.tail.evict(this.#stored.open.baseOffset);
    if (compacted.ok) return;
    this.#compactionFailedMs = round.nowMs;
    throw new DiskFailure(compacted.error);
  }

  *#deleteBefore(offset: number): Task<void> {
    if (this.#isCut) throw this.#failure("it is being truncated");
    yield* deleteBefore(this.#stored, Math.min(offset, this.endOffset), this.#write(true));
  }

  #cut(cut: () => Task<void>, done: Done<null>): void {
    if (!this.#isRemoved) this.#cuts.push(cut);
    this.#compactor.isCancelled = true;
    this.#compactor = this.#createCompactor();
    this.#start(this.#exclusively(this.#runCuts()), done);
  }

  *#runCuts(): Task<void> {
    for (let cut = this.#cuts[0]; cut !== undefined && !this.#isRemoved; cut = this.#cuts[0]) {
      yield* this.#watched(cut());
      this.#cuts.shift();
      this.#fault = null;
      this.#derive();
      this.#ages.truncate(this.durableOffset);
    }
    if (this.tail.pendingBytes > 0) this.write();
  }

  *#truncate(offset: number): Task<void> {
    this.tail.truncate(yield* this.#stored.truncate(offset, this.#shared.rules));
  }

  *#reset(offset: number): Task<void> {
    yield* this.#stored.reset(offset);
    this.tail.truncate(0);
  }

  *#remove(): Task<void> {
    yield* this.#stored.remove();
    this.tail.truncate(0);
    this.#isRemoved = true;
  }

  /** Derives the end, the epochs and the producers from the stored log and the batches after it. */
  #derive(): void {
    const { closed, open, producers } = this.#stored;
    this.endOffset = open.endOffset;
    this.#epochs = [];
    for (const { epochs } of [...closed, open]) for (const start of epochs) addEpoch(this.#epochs, start);
    this.#producers = new Producers(producers.batches(), producers.isComplete);
    for (const { header } of this.tail.after(open.endOffset)) this.#add(header);
  }

  #add(header: BatchHeader): void {
    this.endOffset = header.lastOffset + 1;
    addEpoch(this.#epochs, { epoch: header.leaderEpoch, offset: header.baseOffset });
    this.#producers.add(header);
  }

  #createCompactor(): Compactor {
    const { disk, decompressors, memoryBytesMax } = this.#shared;
    return new Compactor(this.#stored, new RecordWalker(disk, decompressors), memoryBytesMax / 2);
  }

  #exclusively(task: Task<void>): Task<void> {
    const { closed, access } = this.#stored.locks;
    return closed.hold(access.hold(task));
  }

  #once(kind: "retry" | "retention" | "compaction", task: Task<void>): void {
    if (this.#queued.has(kind)) return;
    this.#queued.add(kind);
    this.#start(task, () => this.#queued.delete(kind));
  }

  /** Runs a task, and reports what it changed. */
  #start(task: Task<void>, done: Done<null> = () => {}): void {
    const { startOffset, durableOffset, refusal } = this;
    run(task, (result: DiskResult<void>) => {
      this.tail.markDurable(this.durableOffset);
      done(result.ok ? success : result);
      if (!result.ok) this.#shared.onError(this, result.error);
      const isSame = startOffset === this.startOffset && durableOffset === this.durableOffset;
      if (!isSame || refusal !== this.refusal) this.#shared.onChange(this);
    });
  }

  #failure(reason: string): DiskFailure {
    return new DiskFailure({ kind: "failed", message: `The log of partition ${this.name} cannot be used: ${reason}` });
  }
}

function headerOf(batch: Uint8Array): BatchHeader {
  const header = readBatchHeader(batch);
  if (header?.sizeBytes !== batch.length) throw new RangeError("A log takes exactly one batch, which must be checked");
  return header;
}
