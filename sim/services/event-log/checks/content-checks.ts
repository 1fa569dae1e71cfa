/** The invariants of what one partition's logs contain: copies, reads, compaction and retention. */

import { viewOf } from "../../../../device/bytes.ts";
import type { TopicSettings } from "../../../../device/machine/topics/index.ts";
import { fieldAt } from "../../../../device/partitions/batch/header.ts";
import {
  type Batch,
  type BatchRecord,
  hasValidChecksum,
  readRecords,
} from "../../../../device/partitions/batch/index.ts";
import { readAscii } from "../../../../device/storage/ascii.ts";
import { type Appended, type BatchTree, describeBatch, type LogRange, lastUpTo, leadsTo } from "./batch-tree.ts";
import type { BoardRecord, Report } from "./context.ts";

/** The content of one partition. */
export class ContentChecks {
  /** The highest offset below which a client has asked to delete. */
  deletedBelow = 0;
  /** The highest start of any replica's log. */
  startOffsetMax = 0;
  readonly #tree: BatchTree;
  readonly #report: Report;
  /** The highest committed offset of each key. Empty unless the topic is compacted. */
  readonly #lastOffsets = new Map<string, number>();

  constructor(tree: BatchTree, report: Report) {
    this.#tree = tree;
    this.#report = report;
  }

  committed(batch: Appended, { cleanup }: TopicSettings): void {
    if (cleanup === "delete") return;
    for (const { key, offset } of recordsOf(batch)) {
      if (key !== null) this.#lastOffsets.set(textOf(key), Math.max(offset, this.#lastOffsets.get(textOf(key)) ?? 0));
    }
  }

  /** A follower is about to append a batch to `log`. */
  copied(board: string, log: LogRange, batch: Batch): void {
    const report = this.#report;
    const original = this.continues(board, log.endOffset, batch);
    const last = this.#tree.lastOf(log);
    // Below the leader's start, the logs cannot be compared, and the follower is about to delete its own.
    if (original === null || last === null || last.endOffset <= this.startOffsetMax || leadsTo(last, original)) return;
    report(
      "logs with the same offset and epoch agree below it",
      board,
      `${describeBatch(batch)} follows ${describeBatch(last)}`,
    );
  }

  /** Checks a batch that was read as the first after `offset`. Returns its original; `null` after a violation. */
  continues(board: string, offset: number, batch: Batch): Appended | null {
    const report = this.#report;
    const original = this.#tree.find(batch.header.leaderEpoch, batch.header.lastOffset + 1);
    const isSame = original !== null && hasSameChecksum(original.bytes, batch.bytes);
    const kept = new Set(isSame ? [] : recordsOf(batch).map(({ encoded }) => textOf(encoded)));
    const missing =
      isSame || original === null ? [] : recordsOf(original).filter(({ encoded }) => !kept.delete(textOf(encoded)));
    if (original?.header.baseOffset !== batch.header.baseOffset || kept.size > 0 || !hasValidChecksum(batch.bytes)) {
      report("a log has only the records that leaders have appended", board, `${describeBatch(batch)} differs`);
      return null;
    }
    const from = Math.max(offset, this.startOffsetMax);
    for (let skipped = original.previous; skipped !== null && skipped.endOffset > from; skipped = skipped.previous)
      missing.push(...recordsOf(skipped));
    const needed = missing.find((record) => record.offset >= from && !this.#isObsolete(record));
    if (needed !== undefined)
      report("a log omits only records that compaction has superseded", board, `offset ${needed.offset} is missing`);
    return original;
  }

  /** Retention or a client has raised the start of a leader's log. */
  started(
    board: string,
    log: LogRange & { readonly sizeBytes: number },
    settings: TopicSettings,
    { wallMsMin, wallMsMax }: BoardRecord,
  ): void {
    const report = this.#report;
    const { retentionMs, retentionBytes, cleanup } = settings;
    const deleted = lastUpTo(log.startOffset, this.#tree.lastOf(log));
    if (log.startOffset <= this.deletedBelow || deleted === null) return;
    // A record without a timestamp ages from when the board first sees it.
    const { maxTimestamp } = deleted.header;
    const isOld = retentionMs >= 0 && wallMsMax - (maxTimestamp < 0 ? wallMsMin : maxTimestamp) > retentionMs;
    const isLarge = retentionBytes >= 0 && log.sizeBytes >= retentionBytes;
    if (deleted.isCommitted && cleanup !== "compact" && (isOld || isLarge)) return;
    report("retention deletes only committed records beyond its limits", board, `${describeBatch(deleted)} is gone`);
  }

  /** A tombstone may go after a while, even if it is the last record of its key. */
  #isObsolete({ key, value, offset }: BatchRecord): boolean {
    const lastOffset = key === null ? undefined : this.#lastOffsets.get(textOf(key));
    return lastOffset !== undefined && (lastOffset > offset || value === null);
  }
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
