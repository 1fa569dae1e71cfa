/**
 * Checks what sets pull apart: a leader only answers, it answers as soon as it commits, and a board without a leader
 * asks for one. Breaking the last two only slows a cluster down, so no demand of liveness would notice.
 */

import {
  type Fetch,
  type LogIndex,
  type MemberId,
  type Message,
  type Raft,
  type RaftOptions,
  type ReplicationKind,
  replicationOf,
} from "../../device/raft/index.ts";
import { type BrokenInvariant, inMs } from "./violation.ts";

/** A board sends no append with pull, and no fetch with push. */
export function checkKind(message: Message, replication: ReplicationKind): BrokenInvariant | null {
  if ((replicationOf(message) ?? replication) === replication) return null;
  const detail = `it sends the message ${message.type}, but uses ${replication}`;
  return { invariant: "a board sends only messages of its kind of replication", detail };
}

/** The fetches of one board at another. */
type Fetches = {
  /** Those that have arrived, less the answers. */
  unanswered: number;
  /** The latest one, until an answer is sent. */
  parked: Fetch | null;
  /** When the receiver first committed more than the sender of `parked` has; `null` if it has not. */
  dueAtUs: number | null;
};

/** A board's requests for pre-votes since its last fetch or campaign. */
type PreVotes = { readonly rounds: number; readonly lastAtUs: number };

/** The fetch that is due in the same step as a pre-vote is sent after it, so two rounds can pass without one. */
const preVoteRoundsMax = 2;

/** Observes the fetches of all boards. Times are those of the board's own clock. */
export class FetchChecks {
  readonly #options: RaftOptions;
  /** By receiver and sender. */
  readonly #fetches = new Map<MemberId, Map<MemberId, Fetches>>();
  readonly #preVotes = new Map<MemberId, PreVotes>();

  constructor(options: RaftOptions) {
    this.#options = options;
  }

  /** Records a fetch that a board receives. */
  received(fetch: Fetch): void {
    const bySender = this.#fetches.get(fetch.to) ?? new Map<MemberId, Fetches>();
    const unanswered = (bySender.get(fetch.from)?.unanswered ?? 0) + 1;
    this.#fetches.set(fetch.to, bySender.set(fetch.from, { unanswered, parked: fetch, dueAtUs: null }));
  }

  /** Records that a board has committed the entries up to `index`. */
  committed(raft: Raft, index: LogIndex, clockUs: number): void {
    if (raft.role !== "leader") return;
    for (const fetches of this.#fetches.get(raft.id)?.values() ?? []) {
      const { parked } = fetches;
      if (parked?.term !== raft.term || parked.isFlushing || raft.termAt(parked.prevIndex) !== parked.prevTerm)
        continue;
      if (Math.min(index, parked.prevIndex) > parked.commit) fetches.dueAtUs ??= clockUs;
    }
  }

  /** Checks a message that a board sends. */
  sent(message: Message, clockUs: number): BrokenInvariant | null {
    switch (message.type) {
      case "fetchReply":
      case "fetchDiverged":
        return this.#answered(message, clockUs);
      case "preVote":
        return this.#options.replication === "pull" ? this.#askedForPreVote(message.from, clockUs) : null;
      case "fetch":
      case "vote":
        this.#preVotes.delete(message.from);
        return null;
      default:
        return null;
    }
  }

  #answered({ from, to }: Message, clockUs: number): BrokenInvariant | null {
    const fetches = this.#fetches.get(from)?.get(to);
    if (fetches === undefined || fetches.unanswered === 0) {
      return { invariant: "a leader only answers fetches", detail: `${to} gets more answers than it has requested` };
    }
    const lateUs = clockUs - (fetches.dueAtUs ?? clockUs);
    fetches.unanswered -= 1;
    fetches.parked = null;
    fetches.dueAtUs = null;
    if (lateUs <= 0) return null;
    const detail = `it answers ${to} only ${inMs(lateUs)} after the commit`;
    return { invariant: "a commit ends the wait of a fetch", detail };
  }

  #askedForPreVote(member: MemberId, clockUs: number): BrokenInvariant | null {
    const last = this.#preVotes.get(member);
    if (last !== undefined && clockUs - last.lastAtUs < 2 * this.#options.heartbeatUs) return null;
    const rounds = (last?.rounds ?? 0) + 1;
    this.#preVotes.set(member, { rounds, lastAtUs: clockUs });
    if (rounds <= preVoteRoundsMax) return null;
    const detail = `it has tried ${rounds} times to be elected, but has asked no board which one leads`;
    return { invariant: "a board without a leader asks around", detail };
  }
}
