/** The invariants of what one partition's logs contain: copies, reads, compaction and retention. */

import { viewOf } from "../../../../device/bytes.ts";
import type { TopicSettings } from "../../../../device/machine/topics/index.ts";
import { fieldAt } from "../../../../device/partitions/batch/header.ts";
import {
  type Batch,
  type BatchRecord,
  batchesIn,
  hasValidChecksum,
  readRecords,
} from "../../../../device/partitions/batch/index.ts";
import { readAscii } from "../../../../device/storage/ascii.ts";
import { formatDurationUs } from "../../../kernel/duration.ts";
import { type Appended, type BatchTree, describeBatch, type LogRange, lastUpTo, leadsTo } from "./batch-tree.ts";
import type { CheckContext, Report } from "./context.ts";

/** The present state of a partition's other checks. */
type Checked = {
  readonly tree: BatchTree;
  readonly report: Report;
  readonly settings: TopicSettings;
  readonly hasLostCommitted: boolean;
};

/** The content of one partition. */
export class ContentChecks {
  /** The highest offset below which a client has asked to delete. */
  deletedBelow = 0;
  /** The highest start of any replica's log, unless a bad disk has caused it. */
  startOffsetMax = 0;
  readonly #context: CheckContext;
  readonly #partition: Checked;
  /** The highest committed offset of each key. Empty unless the topic is compacted. */
  readonly #lastOffsets = new Map<string, number>();

  constructor(context: CheckContext, partition: Checked) {
    this.#context = context;
    this.#partition = partition;
  }

  committed(batch: Appended): void {
    if (this.#partition.settings.cleanup === "delete") return;
    for (const { key, offset } of recordsOf(batch)) {
      if (key !== null) this.#lastOffsets.set(textOf(key), Math.max(offset, this.#lastOffsets.get(textOf(key)) ?? 0));
    }
  }

  /** A follower is about to append a batch to `log`. */
  copied(board: string, log: LogRange, batch: Batch): void {
    const { tree, report } = this.#partition;
    const original = this.continues(board, log.endOffset, batch);
    const last = tree.lastOf(log);
    // Below the leader's start, the logs cannot be compared, and the follower is about to delete its own.
    if (original === null || last === null || last.endOffset <= this.startOffsetMax || leadsTo(last, original)) return;
    report(
      "logs with the same offset and epoch agree below it",
      board,
      `${describeBatch(batch)} of epoch ${original.epoch} follows ${describeBatch(last)} of epoch ${last.epoch}`,
    );
  }

  /** Checks a batch that was read as the first after `offset`. Returns its original; `null` after a violation. */
  continues(board: string, offset: number, batch: Batch): Appended | null {
    const { tree, report } = this.#partition;
    const original = tree.find(batch.header.leaderEpoch, batch.header.lastOffset + 1);
    const isSame = original !== null && hasSameChecksum(original.bytes, batch.bytes);
    const kept = new Set(isSame ? [] : recordsOf(batch).map(({ encoded }) => textOf(encoded)));
    const missing =
      isSame || original === null ? [] : recordsOf(original).filter(({ encoded }) => !kept.delete(textOf(encoded)));
    if (original?.header.baseOffset !== batch.header.baseOffset || kept.size > 0 || !hasValidChecksum(batch.bytes)) {
      report("a log has only the records that leaders have appended", board, `${describeBatch(batch)} differs`);
      return null;
    }
    const from = Math.max(offset, this.startOffsetMax);
    this.#omitted(board, original, missing, from);
    for (let skipped = original.previous; skipped !== null && skipped.endOffset > from; skipped = skipped.previous)
      this.#omitted(board, skipped, recordsOf(skipped), from);
    return original;
  }

  /** A board has started with this log. A deletion may have been its last act before that. */
  recovered(board: string, { startOffset }: LogRange): void {
    if (!this.#context.recordOf(board).hasBadDisk) this.startOffsetMax = Math.max(this.startOffsetMax, startOffset);
  }

  /** Retention, a client or the leader has raised the start of a replica's log. */
  started(board: string, log: LogRange & { readonly sizeBytes: number }): void {
    const { tree, report, settings } = this.#partition;
    const { retentionMs, retentionBytes, cleanup } = settings;
    const deleted = lastUpTo(log.startOffset, tree.lastOf(log));
    const isExplained = log.startOffset <= Math.max(this.deletedBelow, this.startOffsetMax);
    this.startOffsetMax = Math.max(this.startOffsetMax, log.startOffset);
    if (isExplained || deleted === null) return;
    const isLarge = retentionBytes >= 0 && log.sizeBytes >= retentionBytes;
    if (deleted.committedUs === null || cleanup === "compact" || (!isLarge && retentionMs < 0))
      report("retention deletes only committed records beyond its limits", board, `${describeBatch(deleted)} is gone`);
    else if (!isLarge) this.#checkAge(board, describeBatch(deleted), deleted, retentionMs);
  }

  /** The offsets of the values in a whole log that are the last of their keys there, although later ones are committed. */
  staleRecords(batches: readonly Uint8Array[]): readonly number[] {
    if (this.#partition.hasLostCommitted) return [];
    const all = batches.flatMap((bytes) => [...batchesIn(bytes)]);
    const endOffset = (all.at(-1)?.header.lastOffset ?? -1) + 1;
    const last = new Map(all.flatMap(recordsOf).map((record) => [record.key && textOf(record.key), record]));
    return [...last].flatMap(([key, { offset, value }]) => {
      const lastOffset = this.#lastOffsets.get(key ?? "") ?? -1;
      return value !== null && offset >= this.startOffsetMax && offset < lastOffset && lastOffset < endOffset
        ? offset
        : [];
    });
  }

  /** A log lacks these records of a batch. A tombstone may go after a while, even if it is the last record of its key. */
  #omitted(board: string, batch: Appended, records: readonly BatchRecord[], from: number): void {
    const { report, settings } = this.#partition;
    for (const { key, value, offset } of records.filter((record) => record.offset >= from)) {
      const lastOffset = key === null ? undefined : this.#lastOffsets.get(textOf(key));
      if (lastOffset === undefined || (lastOffset <= offset && value !== null))
        report(
          "a log omits only records that compaction has superseded",
          board,
          `the record at offset ${offset} is missing`,
        );
      else {
        const keptMs = Math.max(settings.compactionLagMsMin, lastOffset > offset ? 0 : settings.tombstoneMs);
        this.#checkAge(board, `the record at offset ${offset}`, batch, keptMs);
      }
    }
  }

  /** Something of a batch is gone that must stay for `keptMs`. */
  #checkAge(board: string, what: string, { committedUs }: Appended, keptMs: number): void {
    const { report } = this.#partition;
    const ageMs = committedUs === null ? 0 : this.#context.elapsedMsMax(committedUs);
    if (ageMs >= keptMs) return;
    const { aheadMsMin, aheadMsMax } = this.#context.recordOf(board);
    const jumpMs = 1_000 * Math.round((aheadMsMax - aheadMsMin) / 1_000);
    const clock = ageMs + jumpMs < keptMs ? "" : `; this board's wall clock has jumped by ${durationOf(jumpMs)}`;
    const detail = `${what} is gone after ${durationOf(ageMs)} instead of ${durationOf(keptMs)}${clock}`;
    report("no record is deleted before its time", board, detail);
  }
}

const dayMs = 86_400_000;

function durationOf(ms: number): string {
  return ms >= 2 * dayMs ? `${Math.round(ms / dayMs)} days` : formatDurationUs(1_000 * ms);
}

/** Whether two valid batches have the same records and producer, at any offsets. */
export function hasSameChecksum(one: Uint8Array, other: Uint8Array): boolean {
  return viewOf(one).getUint32(fieldAt.checksum) === viewOf(other).getUint32(fieldAt.checksum);
}

/** Simulated boards have no decompressors, so they never compact a compressed batch. */
function recordsOf(batch: Batch): readonly BatchRecord[] {
  const records = readRecords(batch, {});
  return typeof records === "string" ? [] : records;
}

function textOf(bytes: Uint8Array): string {
  return readAscii(bytes, 0, bytes.length);
}
