/**
 * Informs a follower at once of the commits for which its clients wait, or which they watch. For all others, the next append
 * or heartbeat is early enough. See decision 0055.
 */

import { concernsAllGateways, watchedBy } from "../machine/interest.ts";
import type { FollowerStatus, Heartbeat, LogIndex, MemberId, Message, Raft, Term } from "../raft/index.ts";
import { assertInvariant } from "../raft/invariant.ts";
import type { Request } from "../transport/protocol.ts";
import type { Clock, Via } from "./host.ts";

/** The part of the core that is needed. */
type Leader = Pick<Raft, "term" | "commitIndex" | "lastIndex" | "commitNotice" | "expedite"> & {
  followers(): readonly Pick<FollowerStatus, "member" | "matchIndex">[];
};

/** How long a request and a watch count. Pings come at least every 13 s, and writes defer a renewal by up to 5 s. */
const clientsUs = 20_000_000;

/** A member that has passed on a request. */
type Listener = {
  readonly via: Via;
  /** Until when it counts as having clients, and as watching each machine. */
  untilUs: number;
  readonly watchedUntilUs: Map<string, number>;
  /** It gets notices until the commit index that was sent to it reaches the awaited one. Both start anew in each term. */
  sentIndex: LogIndex;
  awaitedIndex: LogIndex;
};

/** The leader's knowledge of what its followers know, and what they wait for. */
export class CommitNotices {
  readonly #raft: Leader;
  readonly #clock: Clock;
  readonly #listeners = new Map<MemberId, Listener>();
  #term: Term = 0;
  /** The last entry that each `awaitedIndex` accounts for. */
  #reviewedIndex: LogIndex = 0;

  constructor(raft: Leader, clock: Clock) {
    this.#clock = clock;
    this.#raft = raft;
  }

  /** Notes that a member has passed on a request. It then gets each entry at once, unless it states that it watches nothing. */
  requested(member: MemberId, via: Via, request: Request): void {
    const untilUs = this.#clock.monotonicUs() + clientsUs;
    const awaitedIndex = this.#raft.lastIndex;
    const known = this.#listeners.get(member);
    const listener = known ?? { via, untilUs, watchedUntilUs: new Map(), sentIndex: 0, awaitedIndex };
    this.#listeners.set(member, listener);
    listener.untilUs = untilUs;
    const watched = request.type === "query" ? watchedBy(request.query) : null;
    for (const machine of watched ?? []) {
      listener.watchedUntilUs.set(machine, untilUs);
      listener.awaitedIndex = awaitedIndex;
    }
    if (watched?.length !== 0) this.#raft.expedite(member, untilUs);
  }

  /** Call when a request has become the entry at `index`. */
  proposed(request: Request, via: Via, index: LogIndex): void {
    this.#reviewUpTo(index - 1);
    this.#reviewedIndex = index;
    if (request.type !== "command" || this.#listeners.size === 0) return;
    const nowUs = this.#clock.monotonicUs();
    const isForAll = concernsAllGateways(request);
    for (const listener of this.#listeners.values()) {
      const isWatched = nowUs < (listener.watchedUntilUs.get(request.machine) ?? nowUs);
      if (isForAll || isWatched || listener.via === via) listener.awaitedIndex = index;
    }
  }

  /** Call with each reply to a board, which may wait for the state that the reply shows. The notice shares its payload. */
  replied(via: Via): void {
    for (const listener of this.#listeners.values()) if (listener.via === via) awaits(listener, this.#raft.commitIndex);
  }

  /** The notices that are due now, besides the messages that are being sent. Empty on a board that does not lead. */
  due(sending: readonly Message[]): readonly Heartbeat[] {
    if (this.#listeners.size === 0) return [];
    const nowUs = this.#clock.monotonicUs();
    this.#reviewUpTo(this.#raft.lastIndex);
    for (const message of sending) this.#note(message);
    const notices: Heartbeat[] = [];
    for (const { member, matchIndex } of this.#raft.followers()) {
      const listener = this.#listeners.get(member);
      if (listener === undefined || nowUs > listener.untilUs) continue;
      // A follower commits only entries that are known to agree with the leader's.
      const committed = Math.min(matchIndex, this.#raft.commitIndex);
      if (Math.min(committed, listener.awaitedIndex) <= listener.sentIndex) continue;
      listener.sentIndex = committed;
      const notice = this.#raft.commitNotice(member);
      assertInvariant(notice !== null, "a leader has a notice for each follower", () => `none for ${member}`);
      awaits(listener, notice.commit);
      notices.push(notice);
    }
    return notices;
  }

  /** Entries without a request concern all: those of earlier leaders, changes of members, and the ends of sessions. */
  #reviewUpTo(index: LogIndex): void {
    const isNewTerm = this.#term !== this.#raft.term;
    if (!isNewTerm && index <= this.#reviewedIndex) return;
    this.#term = this.#raft.term;
    this.#reviewedIndex = index;
    for (const listener of this.#listeners.values()) {
      listener.awaitedIndex = index;
      if (isNewTerm) listener.sentIndex = 0;
    }
  }

  /** A follower's reads, and the event log's requests, wait for any commit index that it has received. */
  #note(message: Message): void {
    const listener = this.#listeners.get(message.to);
    if (listener === undefined) return;
    if (message.type === "readIndexReply") awaits(listener, message.index ?? 0);
    if (message.type !== "append" && message.type !== "heartbeat") return;
    const verified = message.type === "append" ? message.prevIndex + message.entries.length : message.match;
    listener.sentIndex = Math.max(listener.sentIndex, Math.min(message.commit, verified));
    awaits(listener, message.commit);
  }
}

function awaits(listener: Listener, index: LogIndex): void {
  listener.awaitedIndex = Math.max(listener.awaitedIndex, index);
}
