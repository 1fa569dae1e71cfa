/** The invariants of one partition's replication: leaders, logs, acknowledgements and the high watermark. */

import { appendTo } from "../../../../device/lists.ts";
import type { BoardNumber, Partition, Topic, TopicSettings } from "../../../../device/machine/topics/index.ts";
import { type Batch, readBatchHeader } from "../../../../device/partitions/batch/index.ts";
import { nameOf, type Offsets, type Produce, type ReplicaState } from "../../../../device/partitions/index.ts";
import { type Appended, BatchTree, describeBatch, type LogRange, lastUpTo, leadsTo } from "./batch-tree.ts";
import { ContentChecks, hasSameChecksum } from "./content-checks.ts";
import type { BoardRecord, CheckContext, Report } from "./context.ts";
import { mayBeLost } from "./losses.ts";

/** One partition, over all its replicas and leaders. */
export class PartitionChecks {
  readonly id: { readonly topic: number; readonly partition: number };
  readonly topicName: string;
  /** The name of its logs. */
  readonly name: string;
  readonly tree = new BatchTree();
  readonly content: ContentChecks;
  readonly report: Report;
  /** As in the latest metadata that any board has applied. */
  settings: TopicSettings;
  partition: Partition;
  readonly #context: CheckContext;
  /** The board that has acted as the leader of each epoch. */
  readonly #leaders = new Map<number, string>();
  /** The log of the highest epoch in which a board has acted. Its start is that at the beginning of the epoch. */
  #latest: { readonly epoch: number; readonly startOffset: number; last: Appended | null } | null = null;
  /** The last committed batch of that log. */
  #committed: Appended | null = null;
  /** The batches that were acknowledged or committed, and are not lost. */
  readonly #promised = new Set<Appended>();
  /** The committed batches that were lost. A deposed leader may still acknowledge them. */
  readonly #wasCommitted = new Set<Appended>();
  /** The batches of idempotent producers, by producer, epoch and sequence number. */
  readonly #bySequence = new Map<string, Appended[]>();
  /** The epoch of each board's latest fetch at the time of the latest request for an ISR with it. */
  readonly #requestedAfterEpoch = new Map<BoardNumber, number>();
  readonly #removedUs = new Map<BoardRecord, number>();
  #uncleanEpoch = -1;
  /** The highest watermark that a client has seen since the last loss of a committed batch. */
  #shownOffset = 0;

  constructor(context: CheckContext, topic: Topic, number: number, partition: Partition) {
    this.#context = context;
    this.id = { topic: topic.id, partition: number };
    this.topicName = topic.name;
    this.name = nameOf(topic.id, number);
    this.settings = topic.settings;
    this.partition = partition;
    this.report = (invariant, board, detail) =>
      context.report(invariant, board, `in partition ${number} of "${topic.name}", ${detail}`);
    this.content = new ContentChecks(context, this);
  }

  /** An entry has changed the roles. `changed` are the boards that it has fenced or registered, which may have lost records. */
  applied(board: string, settings: TopicSettings, partition: Partition, changed: readonly BoardNumber[]): void {
    const { report } = this;
    const before = this.partition;
    this.settings = settings;
    this.partition = partition;
    const { leader, leaderEpoch, isr } = partition;
    const complete = [...before.isr, ...before.elr];
    for (const number of before.replicas.filter((each) => !partition.replicas.includes(each))) {
      const record = this.#context.recordOf(this.#nameOf(number));
      this.#removedUs.set(record, complete.includes(number) ? this.#context.nowUs() : record.endedUs);
    }
    if (leader !== null && leaderEpoch !== before.leaderEpoch) {
      if (!complete.includes(leader) || changed.includes(leader)) this.#uncleanEpoch = leaderEpoch;
      const isLastResort = leader === before.lastLeader && complete.every((each) => changed.includes(each));
      if (!complete.includes(leader) && !isLastResort && !settings.uncleanElections)
        report(
          "a partition's leader was in the ISR or ELR",
          board,
          `${this.#nameOf(leader)} became the leader although it was not in sync`,
        );
    }
    for (const number of isr) {
      const member = this.#context.board(number);
      if (member === undefined || number === leader || before.isr.includes(number)) continue;
      if (this.#requestedAfterEpoch.get(number) !== member.epoch)
        report(
          "a board enters the ISR only by a fetch of its current epoch",
          member.name,
          "it counts as in sync although it has fetched nothing since its restart",
        );
    }
    this.checkIsr();
  }

  /** A leader requests an ISR with this board. */
  requested(number: BoardNumber): void {
    const name = this.#context.board(number)?.name;
    if (name !== undefined) this.#requestedAfterEpoch.set(number, this.#context.recordOf(name).fetchedWithEpoch);
  }

  /** A board acts as the leader of an epoch. At the first call for that epoch, it has appended nothing yet. */
  leads(board: string, epoch: number, log: LogRange): void {
    const { report } = this;
    const known = this.#leaders.get(epoch);
    if (known === board) return;
    if (known !== undefined)
      report("a partition has one leader in each epoch", board, `${known} has led epoch ${epoch}`);
    this.#leaders.set(epoch, board);
    if (epoch <= (this.#latest?.epoch ?? -1)) return;
    this.#latest = { epoch, startOffset: log.startOffset, last: this.#lastOf(log) };
    for (const batch of this.#promised) this.#checkKept(board, batch);
    while (this.#committed !== null && !this.#committed.isCommitted) this.#committed = this.#committed.previous;
    this.checkIsr();
  }

  /** A leader is about to append a batch to `log`. */
  appended(board: string, log: LogRange, batch: Batch): void {
    const { report } = this;
    const { baseOffset, leaderEpoch, producerId, producerEpoch, firstSequence } = batch.header;
    this.leads(board, leaderEpoch, log);
    if (baseOffset !== log.endOffset)
      report("a leader leaves no gap between offsets", board, `${describeBatch(batch)} follows ${log.endOffset}`);
    const appended = this.tree.add(batch, this.#lastOf(log), this.#context.nowUs());
    if (this.#latest?.epoch === leaderEpoch) this.#latest.last = appended;
    if (producerId < 0) return;
    const key = `${producerId} ${producerEpoch} ${firstSequence}`;
    const original = this.#bySequence
      .get(key)
      ?.find((each) => each.endOffset > log.startOffset && leadsTo(each, appended));
    if (original !== undefined)
      report(
        "a producer's batch is in a log only once",
        board,
        `the record at offset ${baseOffset} repeats ${describeBatch(original)}`,
      );
    appendTo(this.#bySequence, key, appended);
  }

  /** A leader acknowledges a request with this offset. */
  acknowledged(board: string, log: LogRange, { batch: bytes, acks }: Produce, offset: number): void {
    const { report } = this;
    const header = readBatchHeader(bytes);
    if (acks === 0 || header === null || offset < log.startOffset) return;
    const batch = lastUpTo(offset + header.recordCount, this.tree.lastOf(log));
    if (batch?.header.baseOffset !== offset || !hasSameChecksum(batch.bytes, bytes)) {
      report("an acknowledgement names the offset of its batch", board, `offset ${offset} has another one`);
      return;
    }
    if (acks === -1 && !batch.isCommitted && !this.#wasCommitted.has(batch))
      report(
        "acks=all is answered only below the high watermark",
        board,
        `it confirmed ${describeBatch(batch)} before all in-sync replicas had it`,
      );
    if (this.#promised.has(batch) || this.#wasCommitted.has(batch)) return;
    this.#promised.add(batch);
    this.#checkKept(board, batch);
  }

  /** A leader's high watermark has changed. */
  committed(board: string, state: ReplicaState): void {
    const last = lastUpTo(state.highWatermark, this.tree.lastOf(state));
    for (let batch = last; batch !== null && !batch.isCommitted; batch = batch.previous) {
      batch.isCommitted = true;
      batch.committedUs ??= this.#context.nowUs();
      this.#promised.add(batch);
      this.content.committed(batch);
      this.#checkKept(board, batch);
    }
    if (last?.isCommitted && last.endOffset > (this.#committed?.endOffset ?? 0)) this.#committed = last;
    this.checkIsr();
  }

  /** A leader shows its high watermark to a client. */
  shown(board: string, { highWatermark, leaderEpoch }: Offsets): void {
    const { report } = this;
    if (leaderEpoch !== this.#latest?.epoch) return;
    if (highWatermark < this.#shownOffset)
      report(
        "the high watermark that clients see never falls",
        board,
        `the committed records end at offset ${highWatermark}, after ${this.#shownOffset} before`,
      );
    this.#shownOffset = highWatermark;
  }

  /** Checks the replicas that the controller takes for complete. A leader that shrinks its ISR by itself fails here. */
  checkIsr(): void {
    const { report, partition } = this;
    const last = this.#committed;
    // An election that loses records counts only when its winner acts.
    if (last === null || this.#latest?.epoch !== partition.leaderEpoch) return;
    for (const number of [...partition.isr, ...partition.elr]) {
      const board = this.#context.board(number);
      const log = board && this.#context.logOf(board, this.name);
      if (board === undefined || log === undefined) continue;
      const mustBeDurable = this.settings.flushFirst && number !== partition.leader;
      if (this.tree.isIn(log, last) && (!mustBeDurable || log.durableOffset >= last.endOffset)) continue;
      const place = this.tree.isIn(log, last) ? "disk" : "log";
      const detail = `${describeBatch(last)} is committed, but this replica's ${place} lacks it`;
      report("ISR and ELR have all records below the high watermark", board.name, detail);
    }
  }

  /** Whether the settings have allowed the loss of a committed batch. Consumers may then have to go back. */
  get hasLostCommitted(): boolean {
    return this.#wasCommitted.size > 0;
  }

  #checkKept(board: string, batch: Appended): void {
    const { report, settings, partition } = this;
    const latest = this.#latest;
    if (latest === null || batch.endOffset <= latest.startOffset || leadsTo(batch, latest.last)) return;
    const replicas = partition.replicas.map((number) => this.#context.recordOf(this.#nameOf(number)));
    const misfortunes = { settings, partition, replicas, removedUs: this.#removedUs, uncleanEpoch: this.#uncleanEpoch };
    if (!mayBeLost(batch, misfortunes)) {
      const detail = `the latest leader lacks ${describeBatch(batch)}`;
      report("a committed record is on every later leader, at the same offset", board, detail);
    }
    this.#promised.delete(batch);
    if (!batch.isCommitted) return;
    batch.isCommitted = false;
    this.#wasCommitted.add(batch);
    this.#shownOffset = 0;
  }

  /** A log that is empty after a deletion continues the committed batches. */
  #lastOf(log: LogRange): Appended | null {
    const last = this.tree.lastOf(log) ?? lastUpTo(log.endOffset, this.#committed);
    return last?.endOffset === log.endOffset ? last : null;
  }

  #nameOf(number: BoardNumber): string {
    return this.#context.board(number)?.name ?? "";
  }
}
