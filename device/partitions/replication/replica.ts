/** One partition on one board: the state that outlasts its roles. */

import type { BoardNumber, Partition, Topic, TopicId, TopicSettings } from "../../machine/topics/index.ts";
import type { Done } from "../../storage/index.ts";
import type { Log, Maintenance } from "../log/index.ts";
import type { PartitionId } from "../partitions.ts";

/** The name of a replica and of its log. */
export function nameOf(topic: TopicId, partition: number): string {
  return `${topic}-${partition}`;
}

/** The topic and the partition in such a name; `null` for any other. */
export function parseName(name: string): readonly [topic: TopicId, partition: number] | null {
  const [, topic, partition] = /^(\d{1,15})-(\d{1,9})$/.exec(name) ?? [];
  return topic === undefined ? null : [Number(topic), Number(partition)];
}

/** A log with its metadata. */
export class Replica {
  readonly id: PartitionId;
  readonly log: Log;
  settings: TopicSettings;
  partition: Partition;
  /** Never above the end of the log. Only an unclean election and a restart lower it. */
  highWatermark: number;
  /** The offset of a suspect segment or an unreadable batch, until a truncation has removed it or this replica has to lead. */
  damagedOffset: number | null;
  /** Whether another replica has shown that this log is complete. False after a start: a disk can lose records unnoticed. */
  isCompared = false;
  /** The leader epoch and this board's epoch in which the log was last empty, as a follower; `null` after a start. */
  copiedIn: { readonly leaderEpoch: number; readonly boardEpoch: number } | null = null;
  /** `failed`: the log completes the change by itself, when the disk works again. */
  #change: "none" | "running" | "failed" = "none";
  readonly #onChanged: () => void;

  constructor(topic: Topic, number: number, partition: Partition, log: Log, onChanged: () => void) {
    this.id = { topic: topic.id, partition: number };
    this.log = log;
    this.settings = topic.settings;
    this.partition = partition;
    this.highWatermark = Math.max(log.startOffset, log.recoveredHighWatermark);
    this.damagedOffset = log.damage?.isKept ? log.damage.offset : null;
    this.#onChanged = onChanged;
  }

  /** Whether the log is losing records at either end. Its offsets mean nothing then, so it can neither lead nor fetch. */
  get isChanging(): boolean {
    return this.#change !== "none";
  }

  /** Whether the log starts later than any deletion explains. Until a leader decides, it acknowledges nothing. */
  get mayLackStart(): boolean {
    return this.log.recordedStartOffset < this.log.startOffset;
  }

  /** The end of the records that this replica may acknowledge. */
  get safeOffset(): number {
    return this.log.settings.flushes ? this.log.durableOffset : this.log.endOffset;
  }

  /** Adopts the current metadata. `board` is its own. */
  update(settings: TopicSettings, partition: Partition, board: BoardNumber): void {
    this.settings = settings;
    this.partition = partition;
    const limit = (value: number): number => (value === -1 || settings.cleanup === "compact" ? Infinity : value);
    const compacts = settings.cleanup !== "delete";
    // To keep such a deadline, a segment is closed by then, and each closed one is compacted.
    const hasDeadline = compacts && settings.compactionLagMsMax < Number.MAX_SAFE_INTEGER;
    // An unflushed copy must not replace records that have long been durable.
    const isNewCopy = partition.leader !== board && partition.reassignment?.adding.includes(board) === true;
    this.log.settings = {
      flushes: settings.flushFirst || isNewCopy,
      segmentBytes: settings.segmentBytes,
      segmentMs: Math.min(settings.segmentMs, hasDeadline ? settings.compactionLagMsMax : Infinity),
      retentionMs: limit(settings.retentionMs),
      retentionBytes: limit(settings.retentionBytes),
      compacts,
      dirtyRatio: hasDeadline ? 0 : settings.dirtyRatio,
      compactionLagMs: settings.compactionLagMsMin,
      tombstoneMs: settings.tombstoneMs,
    };
  }

  /** Removes the records from `offset` on. */
  truncate(offset: number): void {
    if (offset <= this.log.startOffset) this.reset(Math.min(offset, this.log.recordedStartOffset));
    else this.#changeLog(offset, (done) => this.log.truncate(offset, done));
  }

  /** Removes all records, so that the log starts at `offset`. Calls `then` if that succeeds. */
  reset(offset: number, then?: () => void): void {
    this.isCompared = false;
    this.#changeLog(0, (done) => this.log.reset(offset, done), then);
  }

  /** Removes the records below `offset`. */
  deleteBefore(offset: number): void {
    this.#changeLog(Infinity, (done) => this.log.deleteBefore(offset, done));
  }

  /** Does the log's periodic work. */
  maintain(maintenance: Omit<Maintenance, "highWatermark">): void {
    if (this.#change === "failed" && this.log.refusal === null) this.#endChange();
    // Closing or compacting a suspect segment would make it look intact.
    if (this.damagedOffset !== null && !this.isChanging) return;
    this.log.maintain({ ...maintenance, highWatermark: this.highWatermark });
  }

  #changeLog(removedFrom: number, start: (done: Done<null>) => void, then?: () => void): void {
    this.#change = "running";
    this.highWatermark = Math.min(this.highWatermark, removedFrom);
    if (this.damagedOffset !== null && this.damagedOffset >= removedFrom) this.damagedOffset = null;
    start((result) => {
      this.#change = "failed";
      if (!result.ok) return;
      this.#endChange();
      then?.();
    });
  }

  #endChange(): void {
    this.#change = "none";
    this.highWatermark = Math.max(this.log.startOffset, Math.min(this.highWatermark, this.log.endOffset));
    this.#onChanged();
  }
}
