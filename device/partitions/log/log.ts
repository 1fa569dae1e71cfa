/** The interface of a replica's log, and of all logs of a board. */

import type { DiskError, Done } from "../../storage/index.ts";
import type { Remnant } from "./names.ts";

/** All logs on one disk. They share one limit for memory. */
export interface Logs {
  /** The logs by name: those found on the disk, and those created since. */
  readonly all: ReadonlyMap<string, Log>;
  /** The bytes of batches in memory. */
  readonly memoryBytes: number;
  /** Returns a log, which is created if necessary. `name` is of `[a-z0-9-]+`: the topic's id and the partition. */
  log(name: string): Log;
  /** Deletes a log and its files. After a failure, call it again. A power cut may leave the first part of the log. */
  remove(name: string, done: Done<null>): void;
  /** Starts to write all that was appended, with one flush for each log. Call it at the end of each turn. */
  flush(): void;
  /** Saves the high watermarks and the ages of all logs, if that is due. Call it after their `maintain`. */
  checkpoint(nowMs: number): void;
}

/**
 * One replica's log. Its batches are in the order of their offsets; only compaction and a restore leave gaps. A
 * method that does not need the disk calls `done` within the call.
 */
export interface Log {
  readonly name: string;
  /** The first offset that may be read. It may lie inside a batch. */
  readonly startOffset: number;
  /** The start that a deletion has recorded. If it is below `startOffset`, the oldest segments may have been lost. */
  readonly recordedStartOffset: number;
  /** One past the last record, durable or not. Only `truncate` and `reset` lower it. */
  readonly endOffset: number;
  /** Records below this offset survive a power cut. */
  readonly durableOffset: number;
  /** A high watermark that the log had before this start; 0 if none is known. */
  readonly recoveredHighWatermark: number;
  /** The leader epoch of the last batch; -1 if there is none. */
  readonly lastEpoch: number;
  /** The size of the durable batches on the disk. */
  readonly sizeBytes: number;
  /** What the last recovery cut off, at the start or in `truncate`. Each start repeats a loss until the next flush. */
  readonly damage: LogDamage | null;
  /** Whether a read has found a damaged batch that is still in the log. A start or a truncation forgets it until the next such read. */
  readonly hasDamagedBatch: boolean;
  /** The segments that repairs have removed, and whose batches the log has not fetched again. */
  readonly remnants: readonly Remnant[];
  /** Why a follower's `append` would fail now; `null` if it would succeed. */
  readonly refusal: Refusal | null;
  /** Whether the disk works, and has the room for a leader's `append`, which needs more than a follower's. */
  readonly canLead: boolean;
  /** Not stored: set them after each start. Until then, nothing is deleted. */
  settings: LogSettings;

  /**
   * Appends a copy of one valid batch. With `leaderEpoch`, the copy gets that epoch and `endOffset` as its base offset.
   * Without, it keeps both, which must not be lower than `lastEpoch` and `endOffset`.
   */
  append(batch: Uint8Array, leaderEpoch?: number): Refusal | null;
  /**
   * Decides whether a leader may append a batch. An unknown producer may begin at any number, unless its numbers for this
   * partition are known to start at 0 (`isFromZero`) and the log has certainly dropped no producer.
   */
  checkSequence(batch: Uint8Array, isFromZero?: boolean): SequenceCheck;
  /**
   * Reads whole batches, from the first that ends after `offset`, and none that ends after `boundOffset`. Returns at
   * most `bytesMax` and 1 MiB, or one larger batch. It may return fewer than there are.
   */
  read(offset: number, boundOffset: number, bytesMax: number, done: (result: Read) => void): void;
  /** Finds the first record below `boundOffset` whose timestamp is at least `timestampMs`; `null` if there is none. */
  findTime(timestampMs: number, boundOffset: number, done: Done<TimedOffset | null>): void;
  /**
   * The highest epoch up to `epoch` that has batches here, and the start of the next one, or else `endOffset` (KIP-279).
   * If all batches have higher epochs, `epoch` itself and the start of the first.
   */
  endOfEpoch(epoch: number): { readonly epoch: number; readonly endOffset: number };
  /** The leader epoch of the last batch that starts below `offset`; -1 if there is none. */
  epochBelow(offset: number): number;

  /**
   * Durably removes all batches that end after `offset`, and reverts epochs and producers. Until `done`, the log shows
   * its old offsets and refuses appends. After a failure it refuses them until `maintain` has completed the change.
   */
  truncate(offset: number, done: Done<null>): void;
  /** Like `truncate`, but removes all batches. The log then starts and ends at `offset`. */
  reset(offset: number, done: Done<null>): void;
  /** Durably raises `startOffset` to `offset`, but not above `endOffset`, and deletes the segments below it. */
  deleteBefore(offset: number, done: Done<null>): void;
  /** Starts what is due: retries after disk errors, retention, compaction, expiry of producers. Call it every second. */
  maintain(maintenance: Maintenance): void;
}

/** What `Log.maintain` needs from the log's owner. */
export type Maintenance = {
  /** On the board's monotonic clock. */
  readonly nowMs: number;
  /** Only the records below it age, and may be deleted. */
  readonly highWatermark: number;
  /** Only a leader applies the limits of retention. Its followers adopt its start. */
  readonly isLeader: boolean;
  /** A follower still needs the tombstones from this offset on. */
  readonly neededOffset: number;
};

/** A topic's settings, with Kafka's meanings. `Infinity` turns a limit off. */
export type LogSettings = {
  /** Whether `Logs.flush` makes batches durable. If not, that happens after 30 s or 1 MiB. */
  readonly flushes: boolean;
  /** A segment is closed at this size, and at 8 MiB at the latest. */
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly retentionMs: number;
  readonly retentionBytes: number;
  readonly compacts: boolean;
  /** Compaction starts when this share of the closed segments' bytes is new. */
  readonly dirtyRatio: number;
  /** A segment is compacted only when its newest record is this old. */
  readonly compactionLagMs: number;
  /** A tombstone stays at least this long after its first compaction. */
  readonly tombstoneMs: number;
};

/** The settings of a log until its owner sets others. They keep all records. */
export const defaultLogSettings: LogSettings = {
  flushes: true,
  segmentBytes: Infinity,
  segmentMs: 7 * 86_400_000,
  retentionMs: Infinity,
  retentionBytes: Infinity,
  compacts: false,
  dirtyRatio: 0.5,
  compactionLagMs: 0,
  tombstoneMs: 86_400_000,
};

/**
 * Why a batch was not appended. `busy`: too much waits for the disk, or the log is being truncated. `full`, `failed`:
 * the disk lacks room, or a write failed; its batches stay in memory and are written again. `misplaced`: its offset or
 * epoch is too low.
 */
export type Refusal = "busy" | "full" | "failed" | "misplaced";

/** `out-of-order` is Kafka's error 45, `old-epoch` its error 47. A duplicate has the offsets and the time of the original. */
export type SequenceCheck =
  | { readonly kind: "next" | "out-of-order" | "old-epoch" }
  | {
      readonly kind: "duplicate";
      readonly baseOffset: number;
      readonly endOffset: number;
      readonly maxTimestamp: number;
    };

/** The result of a read. The caller must not change the batches. `resumeOffset` is the next one that may be readable. */
export type Read =
  | { readonly kind: "batches"; readonly batches: readonly Uint8Array[] }
  /** The offset is below `startOffset` or above `endOffset`. */
  | { readonly kind: "out-of-range" }
  /** The stored batch at the offset is damaged. `truncate` to that offset removes it, so that it can be fetched again. */
  | { readonly kind: "damaged"; readonly message: string; readonly resumeOffset: number }
  /** Without `resumeOffset`, the log was busy and the disk was not read. */
  | { readonly kind: "failed"; readonly error: DiskError; readonly resumeOffset?: number };

/** A record found by its time, with the leader epoch of its batch. */
export type TimedOffset = { readonly offset: number; readonly timestampMs: number; readonly leaderEpoch: number };

/**
 * What recovery cut off, from `offset` on. `torn`: the end of the last write, as a power cut leaves it before the flush
 * completes. `lost`: batches that had been durable, so the replica may lack records that it has acknowledged.
 */
export type LogDamage = {
  readonly kind: "torn" | "lost";
  readonly offset: number;
  readonly message: string;
  /** Present if the batches from `offset` on are only suspect. They stay until another replica can replace them. */
  readonly isKept?: true;
};
