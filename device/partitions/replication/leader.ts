/**
 * A replica as the leader of one epoch. It appends the producers' batches, and must decide which records are committed, that
 * is, safe from a failover. Each fetch reports how far a follower's log reaches. The high watermark moves to the lowest such
 * offset among the replicas that the controller may elect: the in-sync replicas (ISR) and the eligible leader replicas
 * (ELR). `acks=all` waits for the high watermark.
 *
 * The high watermark only rises, and only while the ISR has its minimum size. The leader never changes the ISR itself. It
 * asks the controller, and until the decision arrives, the high watermark waits for the members of both the old and the
 * requested ISR.
 *
 * For example, pi-1 leads with the ISR [pi-1, pi-2, pi-3] and a minimum of 2. Their flushed logs end at 10, 10 and 7, so the
 * high watermark is 7, and a producer of the records 7 to 9 waits. When pi-3 has lagged for longer than `lagMaxMs`, pi-1
 * requests the ISR [pi-1, pi-2]. Only when the controller has granted it does the high watermark move to 10, and the
 * producer get its acknowledgement.
 */

import { hasSameItems } from "../../lists.ts";
import { type Board, type BoardNumber, type IsrChange, minIsrOf } from "../../machine/topics/index.ts";
import type { DeleteRecords, Outcome, PartitionError, Produce, Produced } from "../partitions.ts";
import { isBetter, isInDoubt } from "./comparison.ts";
import type { Fetch, FetchPart } from "./messages.ts";
import type { Progress } from "./progress.ts";
import { Reassigner } from "./reassigner.ts";
import type { Replica } from "./replica.ts";
import { commandRepeatUs, deletionsMax, type ReplicationSettings, waitersMax } from "./settings.ts";

/** A client's request that waits for replicas or the disk. */
type Waiter = {
  readonly deadlineUs: number;
  /** Whether it fails when the ISR is below its minimum. */
  readonly needsMinIsr: boolean;
  isDone(): boolean;
  finish(error: PartitionError | null): void;
};

/** What a leader needs from its board. */
export type LeaderHost = {
  readonly settings: ReplicationSettings;
  board(number: BoardNumber): Board | undefined;
  requestIsr(change: IsrChange): void;
  /** The high watermark has moved, or the leadership has ended. */
  onChanged(replica: Replica): void;
};

/** One leadership. */
export class Leader {
  readonly replica: Replica;
  readonly epoch: number;
  readonly reassigner: Reassigner;
  readonly #host: LeaderHost;
  readonly #epochStartOffset: number;
  readonly #startUs: number;
  readonly #followers = new Map<BoardNumber, Progress>();
  /** The request for a new ISR. The controller may still grant it until the partition's epoch changes. */
  #requested: { readonly change: IsrChange; readonly sentUs: number } | null = null;
  #waiters: Waiter[] = [];
  /** The deletions that wait for the disk. They may outlast their waiters. */
  #deletions = 0;
  /** The follower that takes over, from `yieldsTo` until it is fenced or restarts. Meanwhile this log stays as it is. */
  #successor: { readonly board: BoardNumber; readonly epoch: number } | null = null;

  constructor(replica: Replica, host: LeaderHost, nowUs: number) {
    const { partition, log } = replica;
    this.replica = replica;
    this.epoch = partition.leaderEpoch;
    this.#host = host;
    this.reassigner = new Reassigner(replica, this.#followers, host.board, host.settings.rules);
    this.#epochStartOffset = log.endOffset;
    this.#startUs = nowUs;
    // A leader must keep its whole log. Its next read of a damaged batch reports that again.
    replica.damagedOffset = null;
    // A start of the board ends its epoch as a leader, and takes it out of the ISR.
    replica.isCompared ||= this.epoch === 0 || partition.isr.length > 1;
    this.#updateFollowers(nowUs);
    this.advance();
    this.#reviewIsr(nowUs);
  }

  /** Until then, an earlier leader may have shown clients a higher watermark (KIP-207). */
  get knowsHighWatermark(): boolean {
    return this.replica.highWatermark >= this.#epochStartOffset && this.isConfirmed;
  }

  /** Whether its log is the one that the partition continues. */
  get isConfirmed(): boolean {
    return !this.#isYielding && !this.isComparing;
  }

  /** Whether it waits for the fetch of an eligible replica. It then accepts no batch and answers no fetch. */
  get isComparing(): boolean {
    if (!isInDoubt(this.replica)) return false;
    const eligible = this.replica.partition.elr.filter((board) => !this.#host.board(board)?.isRemoved);
    return this.#host.settings.rules.mustCompare(eligible.length);
  }

  /**
   * Whether consumers may read. A consumer that stops at the end of the log would stop too early at an old high
   * watermark, so that is served only if the ISR stays too small to move it.
   */
  isReadable(nowUs: number): boolean {
    const hasWaited = nowUs - this.#startUs >= 2 * this.#host.settings.boardTimeoutMs * 1_000;
    return this.knowsHighWatermark || (hasWaited && !this.#hasMinIsr && !this.#isYielding);
  }

  /** Whether the ISR still follows it. A leader that is cut off may have been replaced, and its settings may be outdated. */
  isFollowed(nowUs: number): boolean {
    const sinceUs = nowUs - this.#host.settings.boardTimeoutMs * 1_000;
    return this.replica.partition.isr.every((board) => (this.#followers.get(board)?.fetchedUs ?? nowUs) >= sinceUs);
  }

  /** The lowest offset that a follower lacks. Fenced ones do not count: they notice what compaction has removed. */
  get neededOffset(): number {
    let offset = Infinity;
    for (const [board, { boardEpoch, safeOffset }] of this.#followers)
      if (!this.#hasEnded(board, boardEpoch)) offset = Math.min(offset, safeOffset);
    return offset;
  }

  /** Whether it answers the fetches of a follower. One that `neededOffset` ignores must register again first. */
  serves(board: BoardNumber, boardEpoch: number): boolean {
    return !this.#isYielding && !(this.replica.log.settings.compacts && this.#hasEnded(board, boardEpoch));
  }

  /** Whether it is handing the partition to a follower with a better log. It then accepts no batch and answers no fetch. */
  get #isYielding(): boolean {
    return this.#successor !== null;
  }

  get isBusy(): boolean {
    return this.#waiters.length >= waitersMax || this.replica.log.refusal === "busy";
  }

  /** Appends a batch, unless it repeats one, and calls `done` when `acks` is satisfied. */
  produce(
    { batch, acks, timeoutMs, isFromZero = false }: Produce,
    nowUs: number,
    done: (result: Outcome<Produced>) => void,
  ): void {
    const { replica } = this;
    const placed = this.#place(batch, acks, isFromZero);
    if (placed.error !== null) {
      done(placed);
      return;
    }
    const { awaitedOffset, ...produced } = placed;
    const { rules } = this.#host.settings;
    this.#wait({
      deadlineUs: nowUs + timeoutMs * 1_000,
      needsMinIsr: acks === -1,
      isDone: () =>
        acks === 0 || rules.acknowledgedOffset(acks, replica.safeOffset, replica.highWatermark) >= awaitedOffset,
      finish: (error) => done(error === null ? { ...produced, startOffset: replica.log.startOffset } : { error }),
    });
  }

  /** Raises the start of the log, and calls `done` when the ISR has followed. */
  deleteRecords(
    request: DeleteRecords,
    nowUs: number,
    done: (result: Outcome<{ readonly startOffset: number }>) => void,
  ): void {
    const { log, highWatermark } = this.replica;
    const offset = request.offset === -1 ? highWatermark : request.offset;
    if (this.#waiters.length >= waitersMax || this.#deletions >= deletionsMax) done({ error: "busy" });
    else if (offset < 0 || offset > highWatermark) done({ error: "offsetOutOfRange" });
    else {
      const startOf = (board: BoardNumber): number => this.#followers.get(board)?.startOffset ?? log.startOffset;
      let isDurable = false;
      this.#wait({
        deadlineUs: nowUs + request.timeoutMs * 1_000,
        needsMinIsr: false,
        isDone: () => isDurable && this.replica.partition.isr.every((board) => startOf(board) >= offset),
        finish: (error) => done(error === null ? { error, startOffset: log.startOffset } : { error }),
      });
      this.#deletions += 1;
      log.deleteBefore(offset, ({ ok }) => {
        this.#deletions -= 1;
        isDurable = ok;
        this.#release();
      });
    }
  }

  /** Where a follower must truncate; `null` if its log is a prefix of this one, or ends before this one starts. */
  divergenceOf([, , , endOffset, lastEpoch]: FetchPart): { readonly epoch: number; readonly endOffset: number } | null {
    const { log } = this.replica;
    if (endOffset < log.startOffset) return null;
    if (lastEpoch === -1) return endOffset > log.endOffset ? { epoch: -1, endOffset: log.startOffset } : null;
    const own = log.endOfEpoch(lastEpoch);
    return own.epoch === lastEpoch && endOffset <= own.endOffset ? null : own;
  }

  /** Whether a follower must take over, because this log may have lost records that it has. */
  yieldsTo(follower: BoardNumber, part: FetchPart): boolean {
    const { replica } = this;
    return isInDoubt(replica) && replica.partition.isr.length === 1 && isBetter(follower, part, replica);
  }

  /** Records a follower's fetch. One from a diverging log acknowledges nothing. */
  fetched(board: BoardNumber, { epoch: boardEpoch, isFull }: Fetch, part: FetchPart, nowUs: number): void {
    const progress = this.#followers.get(board);
    if (progress === undefined) return;
    if (this.yieldsTo(board, part)) {
      if (!this.#isCurrent(board, boardEpoch)) return;
      this.#successor = { board, epoch: boardEpoch };
      progress.boardEpoch = boardEpoch;
      this.#reviewIsr(nowUs);
      return;
    }
    this.replica.isCompared ||= this.replica.partition.elr.includes(board) && this.#isCurrent(board, boardEpoch);
    if (this.isComparing || this.divergenceOf(part) !== null) return;
    const [, , , , , safeOffset, , startOffset] = part;
    const { endOffset } = this.replica.log;
    const hasMoved = safeOffset !== progress.safeOffset || startOffset !== progress.startOffset;
    progress.boardEpoch = boardEpoch;
    progress.safeOffset = safeOffset;
    progress.startOffset = startOffset;
    progress.fetchedUs = nowUs;
    progress.hasRoom = isFull !== true;
    if (safeOffset >= progress.goal.offset) {
      progress.caughtUpUs = safeOffset >= endOffset ? nowUs : progress.goal.atUs;
      progress.isClose = !this.#lags(progress, nowUs);
      progress.goal = { offset: endOffset, atUs: nowUs };
    }
    if (hasMoved) this.advance();
    const { isr, reassignment } = this.replica.partition;
    if (!isr.includes(board) || reassignment !== undefined) this.#reviewIsr(nowUs);
  }

  /** Called after the metadata has changed within this leader epoch. */
  updated(nowUs: number): void {
    this.#updateFollowers(nowUs);
    if (this.#successor !== null && !this.#isCurrent(this.#successor.board, this.#successor.epoch))
      this.#successor = null;
    this.replica.isCompared ||= this.replica.partition.isr.length > 1 && !this.#isYielding;
    if (this.#requested?.change.partitionEpoch !== this.replica.partition.partitionEpoch) this.#requested = null;
    if (this.#host.settings.rules.advancesAfterIsrChange()) this.advance();
    // A follower's first fetch may have overtaken its registration.
    this.#reviewIsr(nowUs);
  }

  /** Handles deadlines. */
  tick(nowUs: number): void {
    for (const [board, progress] of this.#followers)
      progress.isClose &&= !this.#lags(progress, nowUs) && this.#isCurrent(board, progress.boardEpoch);
    if (this.replica.partition.reassignment !== undefined) this.advance();
    this.#reviewIsr(nowUs);
    this.#recordCommonStart();
    this.#finish((waiter) => (waiter.deadlineUs <= nowUs ? "timedOut" : undefined));
  }

  /** Moves the high watermark to the lowest offset in ISR and ELR, and answers the requests that have waited for it. */
  advance(): void {
    const { replica } = this;
    if (this.#hasMinIsr) {
      const requested = this.#requested?.change.isr.map(([board]) => board) ?? null;
      let offset = replica.safeOffset;
      const { isr, elr } = replica.partition;
      for (const board of this.#host.settings.rules.countedReplicas(
        isr.concat(elr, this.reassigner.closeTargets),
        requested,
      ))
        offset = Math.min(offset, this.#countedOffsetOf(board));
      if (offset > replica.highWatermark) {
        replica.highWatermark = offset;
        this.#host.onChanged(replica);
      }
    }
    this.#release();
  }

  /** Ends the leadership. The records of waiting requests may survive. */
  resign(): void {
    this.#finish(() => "notLeader");
    this.#host.onChanged(this.replica);
  }

  get #hasMinIsr(): boolean {
    const { settings, partition } = this.replica;
    return partition.isr.length >= minIsrOf(settings, partition);
  }

  /**
   * How far a replica lets the high watermark move. A fetch with an epoch that the metadata lacks comes from a follower that has
   * registered again. The controller may then have dropped it from ISR and ELR, so its copy is not one of the required ones.
   */
  #countedOffsetOf(board: BoardNumber): number {
    const progress = this.#followers.get(board);
    if (progress === undefined) return Infinity;
    return progress.boardEpoch > (this.#host.board(board)?.epoch ?? 0) ? 0 : progress.safeOffset;
  }

  #lags({ caughtUpUs }: Progress, nowUs: number): boolean {
    return nowUs - caughtUpUs > this.#host.settings.lagMaxMs * 1_000;
  }

  /** If no replica has the records before this log's start, there is nothing to fetch again. */
  #recordCommonStart(): void {
    const { log, mayLackStart } = this.replica;
    if (!mayLackStart || this.#deletions > 0) return;
    if ([...this.#followers.values()].some(({ startOffset }) => startOffset < log.startOffset)) return;
    this.#deletions += 1;
    log.deleteBefore(log.startOffset, () => {
      this.#deletions -= 1;
    });
  }

  #updateFollowers(nowUs: number): void {
    const { partition, log } = this.replica;
    const goal = { offset: log.endOffset, atUs: nowUs };
    const first = { boardEpoch: 0, safeOffset: 0, startOffset: 0, hasRoom: false, isClose: false, goal };
    for (const board of this.#followers.keys()) if (!partition.replicas.includes(board)) this.#followers.delete(board);
    for (const board of partition.replicas) {
      if (board !== partition.leader && !this.#followers.has(board))
        this.#followers.set(board, { ...first, fetchedUs: nowUs, caughtUpUs: nowUs });
    }
  }

  #isCurrent(number: BoardNumber, epoch: number): boolean {
    const board = this.#host.board(number);
    return board?.epoch === epoch && !board.isFenced;
  }

  /** Whether a board was fenced in this epoch of its own, or has registered again. */
  #hasEnded(number: BoardNumber, epoch: number): boolean {
    return epoch <= (this.#host.board(number)?.epoch ?? 0) && !this.#isCurrent(number, epoch);
  }

  #place(
    batch: Uint8Array,
    acks: Produce["acks"],
    isFromZero: boolean,
  ): Outcome<Omit<Produced, "startOffset"> & { readonly awaitedOffset: number }> {
    const { log, settings, partition } = this.replica;
    const { rules } = this.#host.settings;
    const isLeaving = this.#requested?.change.isr.every(([board]) => board !== partition.leader) === true;
    if (this.#isYielding || isLeaving || this.reassigner.isHandingOver) return { error: "notLeader" };
    if (batch.length > settings.batchBytesMax) return { error: "tooLarge" };
    if (this.isBusy) return { error: "busy" };
    if (acks === -1 && !this.#hasMinIsr) return { error: "notEnoughReplicas" };
    if (this.isComparing) return { error: "leaderNotAvailable" };
    const check = log.checkSequence(batch, isFromZero);
    if (check.kind === "out-of-order") return { error: "outOfOrderSequence" };
    if (check.kind === "old-epoch") return { error: "invalidProducerEpoch" };
    if (check.kind === "duplicate" && rules.recognisesRepetition(check.endOffset, this.#epochStartOffset))
      return {
        error: null,
        baseOffset: check.baseOffset,
        originalTimestamp: check.maxTimestamp,
        awaitedOffset: rules.offsetAwaitedByRepetition(check.endOffset),
      };
    const baseOffset = log.endOffset;
    const refusal = log.append(batch, this.epoch);
    if (refusal !== null) return { error: refusal === "busy" ? "busy" : "storage" };
    this.replica.isCompared = true;
    if (partition.isr.length === 1) this.advance();
    return { error: null, baseOffset, awaitedOffset: log.endOffset };
  }

  /** Asks the controller for the ISR that the followers' progress calls for. One request is open at a time. */
  #reviewIsr(nowUs: number): void {
    if (this.#requested !== null && nowUs - this.#requested.sentUs < commandRepeatUs) return;
    const change = this.#requested?.change ?? this.#wantedChange(nowUs);
    if (change === null) return;
    this.#requested = { change, sentUs: nowUs };
    this.#host.requestIsr(change);
  }

  #wantedChange(nowUs: number): IsrChange | null {
    const { partition, highWatermark } = this.replica;
    const { rules } = this.#host.settings;
    const successor = this.#successor?.board;
    const heirs = this.#heirs();
    const wanted = partition.replicas.filter((number) => {
      const progress = this.#followers.get(number);
      // The successor first enters the ISR. Then the leader leaves it.
      if (successor !== undefined)
        return number === successor || (progress === undefined && !partition.isr.includes(successor));
      if (heirs.length > 0) return heirs.includes(number);
      if (progress === undefined) return true;
      if (this.isComparing) return false;
      if (this.#lags(progress, nowUs)) return false;
      if (partition.isr.includes(number)) return true;
      const board = this.#host.board(number);
      const isComplete =
        progress.boardEpoch > 0 &&
        progress.startOffset >= 0 &&
        progress.safeOffset >= Math.max(highWatermark, this.#epochStartOffset);
      return isComplete && board !== undefined && rules.mayEnterIsr(board, progress.boardEpoch);
    });
    // Any request ends an ELR that the controller has kept beside a sufficient ISR.
    const holdsElr = partition.elr.length > 0 && this.#hasMinIsr;
    if (!hasSameItems(wanted, partition.isr) || holdsElr) return this.#changeTo(wanted);
    const { finalIsr } = this.reassigner;
    if (finalIsr === null || !this.isConfirmed || !this.isFollowed(nowUs)) return null;
    return { ...this.#changeTo(finalIsr), completes: true };
  }

  #changeTo(wanted: readonly BoardNumber[]): IsrChange {
    const { id, partition } = this.replica;
    const isr = wanted.map((board) => [board, this.#followers.get(board)?.boardEpoch ?? 0] as const);
    return { topic: id.topic, partition: id.partition, partitionEpoch: partition.partitionEpoch, isr };
  }

  /**
   * The in-sync followers that take over because this disk accepts no records, or has lost the oldest. They have the whole
   * log, so even `acks=1` loses nothing. Followers without room leave the ISR for a moment, or the controller might elect one.
   */
  #heirs(): readonly BoardNumber[] {
    const { log, partition, mayLackStart } = this.replica;
    if (log.canLead && !mayLackStart) return [];
    return partition.isr.filter((board) => {
      const progress = this.#followers.get(board);
      if (progress?.hasRoom !== true || progress.safeOffset < log.endOffset) return false;
      return !log.canLead || progress.startOffset < log.startOffset;
    });
  }

  #wait(waiter: Waiter): void {
    if (waiter.isDone()) waiter.finish(null);
    else this.#waiters.push(waiter);
  }

  #release(): void {
    const failure = this.#hasMinIsr ? undefined : "notEnoughReplicasAfterAppend";
    this.#finish((waiter) => (waiter.isDone() ? null : waiter.needsMinIsr ? failure : undefined));
  }

  /** Finishes each waiter with its outcome. One whose outcome is `undefined` keeps waiting. */
  #finish(outcomeOf: (waiter: Waiter) => PartitionError | null | undefined): void {
    if (this.#waiters.length === 0) return;
    this.#waiters = this.#waiters.filter((waiter) => {
      const outcome = outcomeOf(waiter);
      if (outcome !== undefined) waiter.finish(outcome);
      return outcome === undefined;
    });
  }
}
