/** The replicas of one board, and the roles that the metadata gives them. */

import type { Board, BoardNumber, TopicsView } from "../../machine/topics/index.ts";
import type { LogDamage, Read } from "../log/index.ts";
import type { PartitionsHost } from "../partitions.ts";
import { Fetcher } from "./fetcher.ts";
import { FormerLogs } from "./former-logs.ts";
import { Leader, type LeaderHost } from "./leader.ts";
import { Registration } from "./registration.ts";
import { nameOf, Replica } from "./replica.ts";

/** Keeps replicas, leaders and fetchers in line with the metadata. */
export class Roles {
  /** By name. A replica exists from the board's first registration until it is deleted or given to another board. */
  readonly replicas = new Map<string, Replica>();
  /** By name. Empty while the board is not registered, and so are the fetchers' replicas. */
  readonly leaders = new Map<string, Leader>();
  /** By the board that they follow. */
  readonly fetchers = new Map<BoardNumber, Fetcher>();
  readonly registration: Registration;
  /** The metadata as of the last `follow`; `undefined` before the board has any. */
  view: TopicsView | undefined;
  /** This board in that metadata; `null` while it is not registered. */
  board: Board | null = null;
  readonly #host: PartitionsHost;
  readonly #leaderHost: LeaderHost;
  /** The revision of `view` that the roles match; -1 if they must be assigned again. */
  #revision = -1;
  /** The last leader epoch in which each replica has followed. */
  readonly #followed = new WeakMap<Replica, number>();
  readonly #reported = new WeakSet<LogDamage | Leader>();
  readonly #formerLogs: FormerLogs;

  constructor(host: PartitionsHost, leaderHost: LeaderHost) {
    this.#host = host;
    this.#leaderHost = leaderHost;
    this.registration = new Registration(host, leaderHost.settings.boardTimeoutMs);
    this.#formerLogs = new FormerLogs(host, leaderHost.settings.rules, () => {
      this.#revision = -1;
    });
    for (const { name, damage } of host.logs.all.values()) this.#report(name, damage);
  }

  /** Whether `follow` has work even if the metadata is unchanged. */
  get isStale(): boolean {
    return this.view !== undefined && this.#revision === -1;
  }

  /** Assigns the roles again if the metadata has changed. */
  follow(nowUs: number): void {
    const view = this.#host.topics();
    if (view === undefined || (view === this.view && view.revision === this.#revision)) return;
    this.view = view;
    this.#revision = view.revision;
    const epochBefore = this.board?.epoch;
    this.board = this.registration.boardIn(view);
    if (this.board !== null) this.#updateReplicas(view, this.board.number, this.board.epoch === epochBefore);
    for (const [name, leader] of this.leaders) {
      if (this.board !== null && this.replicas.get(name)?.partition.leaderEpoch === leader.epoch) leader.updated(nowUs);
      else {
        this.leaders.delete(name);
        leader.resign();
      }
    }
    for (const fetcher of this.fetchers.values()) fetcher.replicas.clear();
    if (this.board === null) return;
    for (const [name, replica] of this.replicas) {
      const { leader, isr } = replica.partition;
      if (leader === null) continue;
      if (leader !== this.board.number) {
        replica.isCompared ||= isr.includes(this.board.number);
        this.#followBoard(leader, replica);
      } else if (!this.leaders.has(name) && !replica.isChanging) {
        // No replica is better. A later truncation would remove what this leader acknowledges.
        replica.damagedOffset = null;
        this.leaders.set(name, new Leader(replica, this.#leaderHost, nowUs));
      }
    }
  }

  /** Clears away the logs of former replicas, and does the periodic work of the others. */
  maintain(nowUs: number): void {
    const { logs, wallMs } = this.#host;
    if (this.board === null || this.view === undefined) return;
    const nowMs = this.#leaderHost.settings.rules.clockOfAges(Math.floor(nowUs / 1_000), wallMs());
    for (const [name, replica] of this.replicas) {
      const leader = this.leaders.get(name);
      const isLeader = leader?.isFollowed(nowUs) === true && !leader.isComparing;
      if (leader?.isComparing && leader.isReadable(nowUs)) this.#reportWait(leader);
      replica.maintain({ nowMs, isLeader, neededOffset: leader?.neededOffset ?? Infinity });
    }
    logs.checkpoint(nowMs);
    this.#formerLogs.clear(this.view, this.board, (name) => this.replicas.has(name));
  }

  /** The boards that have left the cluster, as far as the metadata does not show that yet. */
  removedBoards(): readonly BoardNumber[] {
    if (this.board === null || this.view === undefined) return [];
    const members = this.#host.members();
    const gone = this.view.boards.filter(
      ({ name, isFenced, isRemoved }) => isFenced && !isRemoved && !members.includes(name),
    );
    return gone.map(({ number }) => number);
  }

  /** Reports a failed read. A leader with a damaged batch gives way to a replica that may lead, and fetches the batch from it. */
  onRead(replica: Replica, offset: number, read: Read): void {
    if (read.kind !== "damaged" && read.kind !== "failed") return;
    const { name } = replica.log;
    this.#host.warn("A partition's log cannot be read. Check the board's disk.", {
      log: name,
      reason: read.kind === "damaged" ? read.message : read.error.message,
    });
    if (read.kind === "failed" || replica.damagedOffset !== null || !this.#hasSuccessor(replica)) return;
    replica.damagedOffset = offset;
    this.registration.reportLoss(name);
    this.#revision = -1;
  }

  /** Replicas of the ELR count too: they cannot get past a damaged batch, and so would never enter the ISR. */
  #hasSuccessor({ partition: { isr, elr } }: Replica): boolean {
    return isr.length > 1 || elr.some((board) => this.view?.board(board)?.isFenced === false);
  }

  #updateReplicas(view: TopicsView, board: BoardNumber, wasRegistered: boolean): void {
    for (const [name, { id }] of this.replicas) {
      if (view.topic(id.topic)?.partitions[id.partition]?.replicas.includes(board)) continue;
      this.replicas.delete(name);
      if (wasRegistered) this.#formerLogs.dropped(name);
    }
    for (const topic of view.topics()) {
      for (const [number, partition] of topic.partitions.entries()) {
        if (!partition.replicas.includes(board)) continue;
        const name = nameOf(topic.id, number);
        const known = this.replicas.get(name);
        if (known?.partition === partition || this.#formerLogs.isLeaving(name)) continue;
        const replica =
          known ?? new Replica(topic, number, partition, this.#host.logs.log(name), () => this.#logChanged(name));
        replica.update(topic.settings, partition, board);
        this.replicas.set(name, replica);
      }
    }
  }

  #followBoard(leader: BoardNumber, replica: Replica): void {
    const { rules } = this.#leaderHost.settings;
    const { log, partition, highWatermark, damagedOffset } = replica;
    const fetcher = this.fetchers.get(leader) ?? new Fetcher(rules);
    this.fetchers.set(leader, fetcher);
    fetcher.replicas.set(log.name, replica);
    if (replica.isChanging || (damagedOffset === null && this.#followed.get(replica) === partition.leaderEpoch)) return;
    this.#followed.set(replica, partition.leaderEpoch);
    const kept = damagedOffset ?? rules.offsetKeptByFollower(log.endOffset, highWatermark);
    if (kept < log.endOffset) replica.truncate(kept);
  }

  /** A truncation may uncover damage, and a leadership may have waited for it. */
  #logChanged(name: string): void {
    this.#report(name, this.replicas.get(name)?.log.damage ?? null);
    this.#revision = -1;
  }

  #reportWait(leader: Leader): void {
    if (this.#reported.has(leader)) return;
    this.#reported.add(leader);
    const { log, partition } = leader.replica;
    const boards = partition.elr.map((number) => this.view?.board(number)?.name).join(" or ");
    this.#host.warn("A partition takes no records until its log is compared with another complete one.", {
      log: log.name,
      reason: `Start ${boards}, with an empty data directory if necessary, or set unclean.leader.election.enable=true for the topic.`,
    });
  }

  #report(name: string, damage: LogDamage | null): void {
    if (damage?.kind !== "lost" || this.#reported.has(damage)) return;
    this.#reported.add(damage);
    const replica = this.replicas.get(name);
    if (replica !== undefined && damage.isKept) replica.damagedOffset = damage.offset;
    this.#host.warn("A partition's log has lost records. The board fetches them again if another replica has them.", {
      log: name,
      reason: damage.message,
    });
    this.registration.reportLoss(name);
  }
}
