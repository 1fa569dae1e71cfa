/**
 * Checks reads and leases against the heartbeats on which they rest (§6.4, §6.4.1): a read is answered after a majority
 * confirmed its leader, and a lease ends before the followers' promises do. A violation returns a stale read only if
 * the leader was replaced, which is rare; these checks find it in every run.
 */

import type { Configuration, Fetch, MemberId, Raft, RaftOptions, Term, TimeUs } from "../../device/raft/index.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import { forgetOldest } from "../kernel/forget-oldest.ts";
import { isQuorum, reachedByQuorum } from "./quorum.ts";
import { inMs } from "./violation.ts";

/** The heartbeat rounds of one leader in one term. Times are of the leader's clock. */
type Rounds = {
  readonly term: Term;
  latest: number;
  readonly startedAt: Map<number, TimeUs>;
  /** The latest round that each follower answered. */
  readonly answered: Map<MemberId, number>;
  /** The latest end of a lease that the replies so far allow. */
  leaseUntil: TimeUs;
};

/** A read that waits at a leader. `round` is the latest round that began before the read arrived. */
type PendingRead = { readonly leader: MemberId; readonly term: Term; readonly round: number };

/** Observes the heartbeats and the linearizable reads of all boards. */
export class HeartbeatChecks {
  readonly #options: RaftOptions;
  readonly #leaseLastsUs: number;
  readonly #rounds = new Map<MemberId, Rounds>();
  readonly #reads = new Map<string, PendingRead>();
  /** The time of each follower's last answer to a round, by its own clock. */
  readonly #answeredAt = new Map<MemberId, { readonly term: Term; readonly round: number; readonly atUs: TimeUs }>();
  /** By term: the candidates that campaigned because of a leadership transfer. Some votes for them arrive terms later. */
  readonly #successors = new Map<Term, Set<MemberId>>();

  constructor(options: RaftOptions) {
    const { electionTimeoutMinUs, clockDriftMaxPpm } = options;
    this.#options = options;
    // Worst case: the leader's clock is as slow as allowed, the followers' clocks as fast.
    this.#leaseLastsUs = (electionTimeoutMinUs * (1_000_000 - clockDriftMaxPpm)) / (1_000_000 + clockDriftMaxPpm);
  }

  /**
   * Checks a message that a board sends at `nowUs` by its clock. `configurationsOf` returns the configurations that a
   * member may use at this moment. Returns what is wrong, or `null`.
   */
  sent(
    message: PeerMessage,
    nowUs: TimeUs,
    raft: Raft,
    configurationsOf: (member: MemberId) => readonly Configuration[],
  ): string | null {
    switch (message.type) {
      case "heartbeat":
      case "announce":
      case "fetchReply":
      case "fetchDiverged":
        this.#roundOf(message.from, message.term, message.round, nowUs);
        return this.#checkLease(raft, configurationsOf(message.from));
      case "heartbeatReply":
      case "fetch":
        if (message.type === "fetch" && !this.#isNewRound(message)) return null;
        this.#answeredAt.set(message.from, { term: message.term, round: message.round, atUs: nowUs });
        this.#confirm(message.to, message.from, message.term, message.round, configurationsOf(message.to));
        return null;
      case "vote":
        if (message.transfer) this.#noteSuccessor(message.from, message.term);
        return this.#checkVote(message.from, message.from, message.term, nowUs);
      case "preVote":
        return this.#checkVote(message.from, message.from, message.term, nowUs);
      case "voteReply":
      case "preVoteReply":
        return message.granted ? this.#checkVote(message.from, message.to, message.term, nowUs) : null;
      default:
        return null;
    }
  }

  /** Extends the lease of a leader that was the only voter before a change: it confirmed itself without a heartbeat. */
  configurationChanged(raft: Raft, before: Configuration, nowUs: TimeUs): void {
    if (!this.#options.leaseReads || !before.voters.every((voter) => voter === raft.id)) return;
    const rounds = this.#roundOf(raft.id, raft.term, 0, nowUs);
    rounds.leaseUntil = Math.max(rounds.leaseUntil, nowUs + this.#leaseLastsUs);
  }

  /** Records a linearizable read. Only reads at a leader are checked: followers forward theirs. */
  readArrived(request: string, raft: Raft): void {
    if (raft.role !== "leader" || this.#reads.has(request)) return;
    const round = this.#roundsOf(raft)?.latest ?? 0;
    this.#reads.set(request, { leader: raft.id, term: raft.term, round });
    // A leader that dies or steps down may never answer.
    forgetOldest(this.#reads, readsKept);
  }

  /** Checks the answer to a read. Returns what is wrong, or `null`. */
  answered(request: string, raft: Raft, configurations: readonly Configuration[]): string | null {
    const asked = this.#reads.get(request);
    this.#reads.delete(request);
    if (asked === undefined || raft.role !== "leader") return null;
    if (asked.leader !== raft.id || asked.term !== raft.term) return null;
    const rounds = this.#roundsOf(raft);
    const hasConfirmed = (voter: MemberId): boolean =>
      voter === raft.id || (rounds?.answered.get(voter) ?? 0) > asked.round;
    if (configurations.some((configuration) => isQuorum(configuration, hasConfirmed))) return null;
    return `no majority answered a heartbeat that began after the read arrived (after round ${asked.round})`;
  }

  /** Removes a refused read. A repeated request is a new read. */
  forget(request: string): void {
    this.#reads.delete(request);
  }

  /** A follower repeats its fetch even if it receives nothing. Only the first one with a round is a promise. */
  #isNewRound({ from, term, round }: Fetch): boolean {
    const last = this.#answeredAt.get(from);
    return round > 0 && (last === undefined || term > last.term || (term === last.term && round > last.round));
  }

  #roundsOf({ id, term }: Raft): Rounds | undefined {
    const rounds = this.#rounds.get(id);
    return rounds?.term === term ? rounds : undefined;
  }

  #roundOf(leader: MemberId, term: Term, round: number, nowUs: TimeUs): Rounds {
    let rounds = this.#rounds.get(leader);
    if (rounds?.term !== term) {
      const leaseUntil = Number.NEGATIVE_INFINITY;
      rounds = { term, latest: 0, startedAt: new Map(), answered: new Map(), leaseUntil };
      this.#rounds.set(leader, rounds);
    }
    if (round <= rounds.latest) return rounds;
    rounds.latest = round;
    if (!this.#options.leaseReads) return rounds;
    rounds.startedAt.set(round, nowUs);
    forgetOldest(rounds.startedAt, roundsKept);
    return rounds;
  }

  #confirm(
    leader: MemberId,
    follower: MemberId,
    term: Term,
    round: number,
    configurations: readonly Configuration[],
  ): void {
    const rounds = this.#rounds.get(leader);
    if (rounds?.term !== term) return;
    rounds.answered.set(follower, Math.max(rounds.answered.get(follower) ?? 0, round));
    if (this.#options.leaseReads) this.#extendLease(rounds, leader, configurations);
  }

  /** Followers that answered a round do not vote for another candidate until a fixed time after the round's start. */
  #extendLease(rounds: Rounds, leader: MemberId, configurations: readonly Configuration[]): void {
    for (const configuration of configurations) {
      const confirmed = reachedByQuorum(configuration, (voter) =>
        voter === leader ? rounds.latest : (rounds.answered.get(voter) ?? 0),
      );
      const startedAt = rounds.startedAt.get(confirmed);
      if (startedAt === undefined) continue;
      rounds.leaseUntil = Math.max(rounds.leaseUntil, startedAt + this.#leaseLastsUs);
    }
  }

  #noteSuccessor(candidate: MemberId, term: Term): void {
    const successors = this.#successors.get(term) ?? new Set();
    this.#successors.set(term, successors.add(candidate));
    forgetOldest(this.#successors, termsKept);
  }

  /** A lease ends before the followers' promises, with any allowed clock drift (§6.4.1). */
  #checkLease(raft: Raft, configurations: readonly Configuration[]): string | null {
    const rounds = this.#roundsOf(raft);
    if (rounds === undefined || raft.leaseUntil <= rounds.leaseUntil) return null;
    // The members may have changed since the last reply, and so the majority, even within this batch of inputs.
    this.#extendLease(rounds, raft.id, [...configurations, raft.configuration]);
    if (raft.leaseUntil <= rounds.leaseUntil) return null;
    return `its lease lasts ${inMs(raft.leaseUntil - rounds.leaseUntil)} longer than the followers' answers allow`;
  }

  /** A board that answered a leader votes for another only after an election timeout, even if it restarted. */
  #checkVote(voter: MemberId, candidate: MemberId, term: Term, nowUs: TimeUs): string | null {
    const answered = this.#answeredAt.get(voter);
    if (!this.#options.leaseReads || answered === undefined || answered.term >= term) return null;
    const sinceUs = nowUs - answered.atUs;
    const isSuccessor = this.#successors.get(term)?.has(candidate) ?? false;
    if (isSuccessor || sinceUs >= this.#options.electionTimeoutMinUs) return null;
    return `it was ready to vote for ${candidate} only ${inMs(sinceUs)} after it had answered the leader`;
  }
}

/** More reads than can wait at all boards. */
const readsKept = 10_000;
/** More rounds than can be in flight. */
const roundsKept = 256;
/** More terms than can pass before a vote arrives. */
const termsKept = 256;
