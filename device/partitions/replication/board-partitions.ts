/**
 * All partition replicas of one board, behind one interface. The replicated metadata makes the board the leader of some
 * partitions and a follower of others, and can change at any time. This class routes each request and message to the present
 * role. It sends nothing itself: `drain` starts the flushes and returns the messages, metadata commands and heartbeat of all
 * partitions together.
 *
 * The roles are aligned with the board's latest metadata before a request is routed, so only the leader of the epoch in that
 * metadata serves it. Consumers read only below the high watermark, and a read that outlasts its leadership fails with
 * `notLeader`.
 *
 * For example, pi-1 leads orders/0, whose log ends at offset 100, with pi-2 and pi-3 in sync. A producer sends 10 records with
 * `acks=all`. The next `drain` starts their flush and, without waiting for it, the responses to the followers' parked fetches.
 * When all three replicas have a safe offset of 110, the high watermark moves to 110 and the producer gets its acknowledgement.
 */

import type { BoardNumber, Heartbeat, IsrChange, TopicsCommand } from "../../machine/topics/index.ts";
import { checksumOfBatches } from "../batch/index.ts";
import type { Log } from "../log/index.ts";
import type {
  Batches,
  DeleteRecords,
  Found,
  Offsets,
  Outcome,
  PartitionError,
  PartitionId,
  Partitions,
  PartitionsEffects,
  PartitionsHost,
  PartitionsMessage,
  Produce,
  Produced,
  ReplicaState,
} from "../partitions.ts";
import { Leader } from "./leader.ts";
import { parseHeader } from "./messages.ts";
import { nameOf } from "./replica.ts";
import { Responder } from "./responder.ts";
import { Roles } from "./roles.ts";
import { defaultReplicationSettings, type ReplicationSettings, slowed, tickUs } from "./settings.ts";

/** The implementation of `Partitions`, which documents the methods. */
export class BoardPartitions implements Partitions {
  readonly #host: PartitionsHost;
  readonly #settings: ReplicationSettings;
  readonly #roles: Roles;
  /** By the board that they serve. */
  readonly #responders = new Map<BoardNumber, Responder>();
  /** Each leader's safe offset in the last `drain`. A flush raises it without a callback. */
  readonly #safeOffsets = new WeakMap<Leader, number>();
  #isUsed = false;
  /** The time of the latest input that had one. */
  #nowUs = 0;
  #nextTickUs = 0;
  #nextMaintenanceUs = 0;
  /** Whether an input since the last `drain` may have effects. */
  #hasWork = false;
  #messages: PartitionsEffects["messages"][number][] = [];
  #isrChanges: IsrChange[] = [];
  readonly #changed = new Set<PartitionId>();

  constructor(host: PartitionsHost, settings: ReplicationSettings = defaultReplicationSettings) {
    this.#host = host;
    this.#settings = slowed(settings, host.slowness ?? 1);
    this.#roles = new Roles(host, {
      settings: this.#settings,
      board: (number) => this.#roles.view?.board(number),
      requestIsr: (change) => this.#isrChanges.push(change),
      onChanged: ({ id }) => this.#changed.add(id),
    });
  }

  use(): void {
    this.#isUsed = true;
  }

  isBusy(at: PartitionId): boolean {
    const leader = this.#leaderOf(at);
    return leader instanceof Leader && leader.isBusy;
  }

  produce(request: Produce, nowUs: number, done: (result: Outcome<Produced>) => void): void {
    this.#input(nowUs);
    const leader = this.#leaderOf(request);
    if (leader instanceof Leader) leader.produce(request, nowUs, done);
    else done({ error: leader });
  }

  offsets(at: PartitionId): Outcome<Offsets> {
    const leader = this.#informedLeaderOf(at);
    return leader instanceof Leader ? { error: null, ...this.#offsetsOf(leader) } : { error: leader };
  }

  readable(at: PartitionId): Outcome<Offsets> {
    const leader = this.#readableLeaderOf(at);
    return leader instanceof Leader ? { error: null, ...this.#offsetsOf(leader) } : { error: leader };
  }

  read(at: PartitionId, offset: number, bytesMax: number, done: (result: Outcome<Batches>) => void): void {
    const leader = this.#readableLeaderOf(at);
    if (!(leader instanceof Leader)) {
      done({ error: leader });
      return;
    }
    leader.replica.log.read(offset, this.#offsetsOf(leader).highWatermark, bytesMax, (read) => {
      if (this.#leaderOf(at) !== leader) return done({ error: "notLeader" });
      this.#roles.onRead(leader.replica, offset, read);
      if (read.kind === "batches") return done({ error: null, batches: read.batches, ...this.#offsetsOf(leader) });
      if (read.kind !== "out-of-range") return done({ error: "storage" });
      // A follower may still turn out to have a longer log, or have taken over. This error makes a consumer start again.
      const knowsEnd = leader.knowsHighWatermark && leader.isFollowed(this.#nowUs);
      const isCertain = knowsEnd || offset < leader.replica.log.startOffset;
      return done({ error: isCertain ? "offsetOutOfRange" : "leaderNotAvailable" });
    });
  }

  findTime(at: PartitionId, timestampMs: number, done: (result: Outcome<Found>) => void): void {
    const leader = this.#readableLeaderOf(at);
    if (!(leader instanceof Leader)) {
      done({ error: leader });
      return;
    }
    const { knowsHighWatermark } = leader;
    leader.replica.log.findTime(timestampMs, this.#offsetsOf(leader).highWatermark, (result) => {
      if (this.#leaderOf(at) !== leader) done({ error: "notLeader" });
      else if (result.ok && result.value === null && !knowsHighWatermark) done({ error: "leaderNotAvailable" });
      else done(result.ok ? { error: null, found: result.value } : { error: "storage" });
    });
  }

  endOfEpoch(at: PartitionId, epoch: number): Outcome<{ readonly epoch: number; readonly endOffset: number }> {
    const leader = this.#readableLeaderOf(at);
    return leader instanceof Leader ? { error: null, ...leader.replica.log.endOfEpoch(epoch) } : { error: leader };
  }

  deleteRecords(
    request: DeleteRecords,
    nowUs: number,
    done: (result: Outcome<{ readonly startOffset: number }>) => void,
  ): void {
    this.#input(nowUs);
    const leader = this.#informedLeaderOf(request);
    if (leader instanceof Leader) leader.deleteRecords(request, nowUs, done);
    else done({ error: leader });
  }

  describe({ topic, partition }: PartitionId): ReplicaState | null {
    const name = nameOf(topic, partition);
    const { replicas, leaders, fetchers } = this.#roles;
    const replica = replicas.get(name);
    if (replica === undefined) return null;
    const { leader, leaderEpoch } = replica.partition;
    const role = leaders.get(name)?.isConfirmed
      ? "leader"
      : fetchers.get(leader ?? 0)?.replicas.has(name) === true
        ? "follower"
        : "none";
    const { highWatermark } = replica;
    const { startOffset, endOffset, durableOffset, lastEpoch } = replica.log;
    return { role, leaderEpoch, startOffset, highWatermark, endOffset, durableOffset, lastEpoch };
  }

  recordsToMove(): number {
    return [...this.#roles.leaders.values()].reduce((sum, { reassigner }) => sum + reassigner.recordsToMove, 0);
  }

  damagedPartitions(): readonly string[] {
    const { replicas, leaders, view } = this.#roles;
    const damaged = [...replicas.values()].filter(
      // A follower fetches again what a repair has removed.
      ({ log }) => log.hasDamagedBatch || (leaders.has(log.name) && endsBeforeRemnant(log)),
    );
    return damaged.map(({ id }) => `${view?.topic(id.topic)?.name ?? id.topic}/${id.partition}`);
  }

  message(from: string, { header, body }: PartitionsMessage, nowUs: number): void {
    this.#input(nowUs);
    const message = parseHeader(header);
    const sender = this.#roles.view?.boardNamed(from);
    if (message === null || sender === undefined) return;
    if ("fetched" in message) this.#roles.fetchers.get(sender.number)?.receive(message, body);
    else this.#responderFor(sender.number, from).receive(message, nowUs);
  }

  nextWakeUs(): number {
    if (this.#hasWork || this.#roles.isStale || this.#messages.length + this.#changed.size > 0) return this.#nowUs;
    return this.#isUsed ? this.#nextTickUs : Infinity;
  }

  drain(nowUs: number): PartitionsEffects {
    this.#input(nowUs);
    this.#hasWork = false;
    const { view, board, registration } = this.#roles;
    this.#isUsed ||= view !== undefined && view.boards.length > 0;
    const commands: TopicsCommand[] = [];
    const register = this.#isUsed && view !== undefined && board === null ? registration.command(view, nowUs) : null;
    if (register !== null) commands.push(register);
    const heartbeat = this.#isUsed && nowUs >= this.#nextTickUs ? this.#tick(nowUs, commands) : null;
    this.#replicate(nowUs);
    if (this.#isrChanges.length > 0) commands.push({ op: "changeIsr", changes: this.#isrChanges });
    const effects = { messages: this.#messages, commands, heartbeat, changed: [...this.#changed] };
    this.#messages = [];
    this.#isrChanges = [];
    this.#changed.clear();
    return effects;
  }

  #input(nowUs: number): void {
    this.#nowUs = nowUs;
    this.#hasWork = true;
    this.#roles.follow(nowUs);
  }

  #tick(nowUs: number, commands: TopicsCommand[]): Heartbeat | null {
    const roles = this.#roles;
    this.#nextTickUs = nowUs + tickUs;
    for (const leader of roles.leaders.values()) leader.tick(nowUs);
    if (nowUs >= this.#nextMaintenanceUs) {
      this.#nextMaintenanceUs = nowUs + this.#settings.maintenanceMs * 1_000;
      roles.maintain(nowUs);
      const boards = roles.removedBoards();
      if (boards.length > 0) commands.push({ op: "remove", boards });
    }
    return roles.board === null ? null : { op: "heartbeat", epoch: roles.board.epoch };
  }

  /** Followers get new batches while the leader flushes them. */
  #replicate(nowUs: number): void {
    const { view, board, leaders, fetchers } = this.#roles;
    if (board === null) return;
    this.#host.logs.flush();
    for (const leader of leaders.values()) {
      const { safeOffset } = leader.replica;
      if (this.#safeOffsets.get(leader) !== safeOffset) leader.advance();
      this.#safeOffsets.set(leader, safeOffset);
    }
    for (const responder of this.#responders.values()) responder.respond();
    for (const [number, fetcher] of fetchers) {
      const header = fetcher.next(board.epoch, nowUs);
      const to = view?.board(number)?.name;
      if (header !== null && to !== undefined) this.#messages.push({ to, header, body: new Uint8Array(0) });
    }
  }

  #responderFor(follower: BoardNumber, to: string): Responder {
    const responder =
      this.#responders.get(follower) ??
      new Responder(follower, {
        leader: (name) => this.#roles.leaders.get(name),
        send: (header, body) => this.#messages.push({ to, header, body, bodyChecksum: checksumOfBatches }),
        onRead: (replica, offset, read) => this.#roles.onRead(replica, offset, read),
      });
    this.#responders.set(follower, responder);
    return responder;
  }

  #leaderOf({ topic, partition, leaderEpoch }: PartitionId): Leader | PartitionError {
    this.#roles.follow(this.#nowUs);
    const current = this.#roles.view?.topic(topic)?.partitions[partition]?.leaderEpoch;
    if (current === undefined) return "unknownPartition";
    if (leaderEpoch !== undefined && leaderEpoch !== current)
      return leaderEpoch < current ? "fencedLeaderEpoch" : "unknownLeaderEpoch";
    return this.#roles.leaders.get(nameOf(topic, partition)) ?? "notLeader";
  }

  #readableLeaderOf(at: PartitionId): Leader | PartitionError {
    const leader = this.#leaderOf(at);
    return leader instanceof Leader && !leader.isReadable(this.#nowUs) ? "leaderNotAvailable" : leader;
  }

  #informedLeaderOf(at: PartitionId): Leader | PartitionError {
    const leader = this.#leaderOf(at);
    return leader instanceof Leader && !leader.knowsHighWatermark ? "leaderNotAvailable" : leader;
  }

  #offsetsOf({ replica: { log, highWatermark }, epoch }: Leader): Offsets {
    return {
      startOffset: log.startOffset,
      highWatermark: this.#settings.rules.consumersBound(highWatermark, log.endOffset),
      leaderEpoch: epoch,
    };
  }
}

/** Whether a repair has removed the end of a log, and no later records have taken its offsets. */
function endsBeforeRemnant({ remnants, lastEpoch, endOffset }: Log): boolean {
  return remnants.some((remnant) => remnant.epoch >= lastEpoch && remnant.endOffset > endOffset);
}
