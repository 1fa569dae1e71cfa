/**
 * Decides whether another cluster has replaced this board's. The decision goes into the boot record and is final, so it needs more
 * than the identity on one disk: a restored cluster must claim that a quorum of its voters is running. See decision 0057.
 *
 * One disk of a cluster with a single voter is a quorum by itself. Until it has had a client, its claim is only `alone`. A cluster
 * that runs, and has run with its own board of that name, answers that the disk is a stray one. That disk then stops instead.
 * A member that cannot tell, as just after its start, pauses until the others have had time to give that answer.
 *
 * For example, an operator restores a backup onto pi-1 and pi-2. They see each other and claim a quorum. pi-3 starts with its old
 * data, stores their identity, and stops serving. It repeats that in its stamps, so the old pi-4 stops even without seeing them.
 */

import type { ClusterIdentity } from "../../cluster-identity.ts";
import { isQuorum } from "../../raft/configuration.ts";
import { isMember, type Raft, rules } from "../../raft/index.ts";
import type { Storage } from "../../storage/index.ts";
import { boardOf, boardsOf } from "../../transport/message-codec.ts";
import { type Stamp, type Successor, stampValidUs } from "../../transport/stamp.ts";
import type { BoardId } from "../identity.ts";
import type { ReplicaSettings } from "../settings.ts";

/** A broker without keys passes on statuses under any name. */
const boardsMax = 64;

/** A board counts as running for this long after its last stamp. It publishes one each second. */
const runningUs = 5_000_000;

/** The time that a board needs to connect, and that another one needs to answer its claim. */
const answerUs = 2_000_000;

/** The time that a member needs to receive the other members' answer. Less than `answerUs`, so that the single disk gets its own. */
const hesitationUs = 1_000_000;

/** One board's view of its own cluster and the restored ones, during one boot. */
export class Successors {
  /** The successor that belongs into the boot record. It may not be durable yet. Never changes once it is set. */
  successor: Successor | undefined;
  readonly #raft: Raft;
  readonly #storage: Storage;
  readonly #settings: ReplicaSettings;
  /** The boards of this cluster that have run during this boot, and until when each counts as running. */
  readonly #peers = new Map<BoardId, { readonly member: string; readonly untilUs: number }>();
  /** The latest claim of each board of a restored cluster, while this data directory has no cluster. */
  readonly #claims = new Map<BoardId, { readonly founding: ClusterIdentity; readonly untilUs: number }>();
  /** The id of the latest cluster that this board has taken for a stray disk during this boot. */
  #stray: string | undefined;
  /** A single disk to which this board yields at `byUs`. Reset then, or earlier if it turns out to be a stray one. */
  #pending: { readonly successor: Successor; readonly byUs: number } | null = null;
  /** Whether this board has had a client as the leader during this boot. */
  #hasServed = false;
  /** Whether this board has known a leader during this boot. */
  #hasHadLeader = false;
  /** Clients of the former cluster may arrive before that cluster's answer, so they prove nothing until then. */
  readonly #connectedByUs: number;
  /** The end of the wait for that answer; `null` until this board first sees the former cluster. */
  #answerByUs: number | null = null;

  constructor(raft: Raft, storage: Storage, settings: ReplicaSettings) {
    this.successor = storage.exclusion.successor;
    this.#raft = raft;
    this.#storage = storage;
    this.#settings = settings;
    this.#connectedByUs = this.#nowUs + answerUs;
  }

  /** See `Stamp.stray`. */
  get stray(): string | undefined {
    return this.successor === undefined ? this.#stray : undefined;
  }

  /** Whether this board is alone, and a running former cluster has yet to yield or to call it a stray disk. */
  get awaitsAnswer(): boolean {
    return this.#answerByUs !== null && this.#nowUs < this.#answerByUs;
  }

  /** Whether this board is about to yield. It must not help to elect a leader, which would call the same disk a stray one. */
  get isPausing(): boolean {
    return this.#pending !== null;
  }

  /** Yields if the other members have not objected in time. */
  endPauseIfDue(): void {
    if (this.#pending === null || this.#nowUs < this.#pending.byUs) return;
    this.successor ??= this.#pending.successor;
    this.#pending = null;
  }

  /** The fields for the stamp of this board, whose cluster is `own`. */
  stampFields(own: ClusterIdentity | null): Pick<Stamp, "claim" | "stray" | "successor"> {
    const stored = this.#storage.exclusion.successor;
    if (stored !== undefined) return { successor: { ...stored, isFinal: true } };
    const { stray } = this;
    const claim = this.claimOf(own);
    return { ...(claim && { claim }), ...(stray !== undefined && { stray }) };
  }

  /** Call when this board accepts a client's command, or answers on one of its ports. */
  noteClient(): void {
    if (this.#raft.role === "leader" && !this.awaitsAnswer) this.#hasServed = true;
  }

  /** Call with each current stamp of this cluster. */
  notePeer(board: BoardId, { member, stray }: Stamp): void {
    if (stray !== undefined && stray === this.#pending?.successor.founding.id) this.#takeForStray(stray);
    this.#peers.set(board, { member, untilUs: this.#nowUs + runningUs });
    this.#hasHadLeader ||= this.#raft.leader !== null;
  }

  gone(board: BoardId): void {
    const peer = this.#peers.get(board);
    if (peer !== undefined) this.#peers.set(board, { ...peer, untilUs: 0 });
  }

  /** Takes a stamp of this cluster that names a successor. */
  noteReport({ member, successor }: Stamp, isOlderCopy: boolean): void {
    if (successor?.isFinal !== true || successor.founding.id === this.#stray) return;
    if (this.#settings.memberRules.takesReportedSuccessor(isMember(this.#raft.configuration, member), isOlderCopy))
      this.successor ??= { board: successor.board, founding: successor.founding };
  }

  /** Takes the stamp of another cluster, while this data directory belongs to `own`. */
  noteStranger(board: BoardId, stamp: Stamp, own: ClusterIdentity | null): void {
    const { founding, claim } = stamp;
    if (founding === null || this.successor !== undefined) return;
    const { memberRules } = this.#settings;
    if (memberRules.replaces(founding, own)) {
      const isHealthy = this.#stray === founding.id || this.#runsDespite(board);
      if (memberRules.yieldsTo(claim, isHealthy)) this.#yieldTo({ board, founding }, claim);
      else if (claim === "alone") this.#takeForStray(founding.id);
    } else if (own !== null && this.claimOf(own) === "alone" && memberRules.replaces(own, founding)) {
      if (stamp.stray === own.id) this.successor = { board, founding };
      else if (stamp.successor !== undefined) this.#answerByUs = 0;
      else if (stamp.saved > 0) this.#answerByUs ??= this.#nowUs + answerUs;
    }
  }

  /** Takes any stamp, while this data directory has no cluster. */
  noteBeforeJoining(board: BoardId, { founding, claim }: Stamp): void {
    this.#claims.delete(board);
    if (founding === null || claim !== "quorum" || this.#claims.size === boardsMax) return;
    this.#claims.set(board, { founding, untilUs: this.#nowUs + stampValidUs });
  }

  /** Whether a successor of `former` has lately claimed a quorum. An empty data directory must not join `former` then. */
  hasSeenSuccessorOf(former: ClusterIdentity | null): boolean {
    const { memberRules } = this.#settings;
    return [...this.#claims.values()].some(
      ({ founding, untilUs }) => this.#nowUs < untilUs && memberRules.replaces(founding, former),
    );
  }

  /** See `Stamp.claim`. */
  claimOf(own: ClusterIdentity | null): Stamp["claim"] {
    if (own?.lineage === undefined || this.successor !== undefined || !this.#hasQuorum) return undefined;
    return this.#isAlone ? "alone" : "quorum";
  }

  #yieldTo(successor: Successor, claim: Stamp["claim"]): void {
    const hasPeers = this.#raft.configuration.voters.some((voter) => voter !== this.#raft.id);
    if (claim === "alone" && hasPeers) this.#pending ??= { successor, byUs: this.#nowUs + hesitationUs };
    else this.successor = successor;
  }

  #takeForStray(id: string): void {
    this.#stray = id;
    if (this.#pending?.successor.founding.id === id) this.#pending = null;
  }

  /**
   * Whether this cluster is healthy, so that the one disk of `board` must not stop it. A restore onto that board has set its
   * former data aside. So boards that return afterwards have not run with it, and yield.
   */
  #runsDespite(board: BoardId): boolean {
    const hasRunWithIt = board === this.#settings.board || this.#peers.has(board);
    const isMissing = !hasRunWithIt && boardsOf(this.#raft.configuration).includes(board);
    // Boards that start together see their quorum at different moments. If only some yielded, both clusters would stop.
    const hasStarted = this.#hasHadLeader || this.#raft.leader !== null;
    return hasStarted && this.#hasQuorum && !this.#isAlone && !isMissing;
  }

  /** Whether only this board's own disk shows that its cluster is in use. */
  get #isAlone(): boolean {
    const hasClients = this.#hasServed && this.#nowUs >= this.#connectedByUs && !this.awaitsAnswer;
    return this.#raft.configuration.voters.length === 1 && !hasClients;
  }

  /** Needs no election, so a restored cluster stops an old one that has started with it before that can serve. */
  get #hasQuorum(): boolean {
    const { id, leader, configuration } = this.#raft;
    const isRunning = (voter: string): boolean => {
      const peer = this.#peers.get(boardOf(voter));
      return voter === id || (peer?.member === voter && this.#nowUs < peer.untilUs);
    };
    return leader !== null || isQuorum(configuration, rules, isRunning);
  }

  get #nowUs(): number {
    return this.#settings.clock.monotonicUs();
  }
}
