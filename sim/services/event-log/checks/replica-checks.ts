/** The invariants of one replica during one boot, which compare its states before and after an input. */

import { minIsrOf, type Partition } from "../../../../device/machine/topics/index.ts";
import { batchesIn } from "../../../../device/partitions/batch/index.ts";
import type { FetchPart, ReplicaState } from "../../../../device/partitions/index.ts";
import type { Log } from "../../../../device/partitions/log/index.ts";
import { leadsTo } from "./batch-tree.ts";
import type { PartitionChecks } from "./partition-checks.ts";

/** One replica. */
export class ReplicaChecks {
  readonly checks: PartitionChecks;
  /** As of the last `observe`. */
  state: ReplicaState | null = null;
  /** The partition's epoch in this leader's last request for an ISR. Until it changes, further followers may count. */
  requestedInEpoch = -1;
  readonly #board: string;
  readonly #log: Log;
  /** What each follower has acknowledged to this leader, and in which epoch of its own. Empty after a change of role or epoch. */
  readonly #acknowledged = new Map<number, { readonly offset: number; readonly boardEpoch: number }>();

  constructor(board: string, log: Log, checks: PartitionChecks) {
    this.#board = board;
    this.#log = log;
    this.checks = checks;
  }

  /** Call whenever the replica may have changed, and before it answers a client. */
  observe(state: ReplicaState): void {
    const { checks } = this;
    const before = this.state;
    this.state = state;
    if (before === null) checks.content.recovered(this.#board, state);
    else if (state.startOffset > before.startOffset) checks.content.started(this.#board, this.#log);
    if (before !== null && state.endOffset < before.endOffset) checks.checkIsr();
    if (state.role !== "leader") return;
    const isNew = before?.role !== "leader" || before.leaderEpoch !== state.leaderEpoch;
    if (isNew) {
      this.#acknowledged.clear();
      checks.leads(this.#board, state.leaderEpoch, state);
    }
    if (isNew || state.highWatermark !== before.highWatermark) checks.committed(this.#board, state);
  }

  /** This replica has handled a follower's fetch. */
  fetched(follower: number, boardEpoch: number, [, , leaderEpoch, endOffset, lastEpoch, safeOffset]: FetchPart): void {
    if (this.state?.role !== "leader" || this.state.leaderEpoch !== leaderEpoch) return;
    const { tree } = this.checks;
    const last = tree.find(lastEpoch, endOffset);
    const isPrefix = last !== null && endOffset > this.state.startOffset && leadsTo(last, tree.lastOf(this.state));
    this.#acknowledged.set(follower, { offset: isPrefix ? safeOffset : 0, boardEpoch });
  }

  /** Checks that no producer waits in vain. `partition` and `epochOf` are this board's own view, at the end of a turn. */
  settled(partition: Partition, epochOf: (board: number) => number): void {
    const { state } = this;
    const { report, settings } = this.checks;
    if (state?.role !== "leader" || this.requestedInEpoch === partition.partitionEpoch) return;
    if (partition.isr.length < minIsrOf(settings, partition)) return;
    let lowest = settings.flushFirst ? state.durableOffset : state.endOffset;
    // The replicas of a reassignment may count shortly before they enter the ISR.
    for (const number of partition.reassignment === undefined ? partition.isr : partition.replicas) {
      const { offset = 0, boardEpoch = 0 } = this.#acknowledged.get(number) ?? {};
      // A follower with a later epoch may have left the ISR.
      if (number !== partition.leader) lowest = Math.min(lowest, boardEpoch > epochOf(number) ? 0 : offset);
    }
    if (state.highWatermark >= lowest) return;
    report(
      "the high watermark advances as far as the ISR has acknowledged",
      this.#board,
      `all in-sync replicas have the records before offset ${lowest}, but only those before ${state.highWatermark} are committed`,
    );
  }

  /** Checks batches that were read from `offset` on, and returns the offset after them. */
  read(offset: number, batches: readonly Uint8Array[]): number {
    let endOffset = offset;
    for (const batch of batches.flatMap((bytes) => [...batchesIn(bytes)])) {
      this.checks.content.continues(this.#board, endOffset, batch);
      endOffset = batch.header.lastOffset + 1;
    }
    return endOffset;
  }

  /** Checks what a consumer receives. */
  consumed(offset: number, batches: readonly Uint8Array[]): void {
    const { report } = this.checks;
    const endOffset = this.read(offset, batches);
    const highWatermark = this.state?.highWatermark ?? 0;
    if (batches.length > 0 && endOffset > highWatermark)
      report(
        "consumers read only below the high watermark",
        this.#board,
        `a consumer got the records before offset ${endOffset}, but only those before ${highWatermark} are committed`,
      );
  }

  /** Reads and checks the whole log, which consumers do only at leaders. Calls `done` unless the disk fails. */
  readAll(done: () => void): void {
    const { content, report } = this.checks;
    this.#readFrom(0, [], (batches) => {
      const [stale] = content.staleRecords(batches);
      if (stale === undefined) return done();
      // Compaction may have removed the value and then its tombstone during the read.
      this.#readFrom(0, [], (again) => {
        if (content.staleRecords(again).includes(stale))
          report(
            "a compacted log has no value whose tombstone is gone",
            this.#board,
            `it still has the value at offset ${stale}, whose key was deleted`,
          );
        done();
      });
    });
  }

  #readFrom(from: number, before: readonly Uint8Array[], done: (batches: readonly Uint8Array[]) => void): void {
    const log = this.#log;
    const offset = Math.max(from, log.startOffset);
    log.read(offset, log.endOffset, Number.POSITIVE_INFINITY, (result) => {
      if (result.kind === "out-of-range") this.#readFrom(log.startOffset, [], done);
      else if (result.kind !== "batches") return;
      else if (result.batches.length === 0) done(before);
      else this.#readFrom(this.read(offset, result.batches), [...before, ...result.batches], done);
    });
  }
}
