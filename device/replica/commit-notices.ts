/**
 * Informs followers at once of what is committed. Their clients wait for events, and for answers that a board gives when
 * it has applied the entry. Without such clients, the next append or heartbeat is early enough.
 */

import type { FollowerStatus, Heartbeat, LogIndex, MemberId, Message, Raft, Term } from "../raft/index.ts";
import { assertInvariant } from "../raft/invariant.ts";

/** The part of the core that is needed. */
type Leader = Pick<Raft, "term" | "commitIndex" | "commitNotice" | "expedite"> & {
  followers(): readonly Pick<FollowerStatus, "member" | "matchIndex">[];
};

/** A board counts as having clients for this long after its last request. Their pings cause one at least every 13 s. */
const clientsUs = 15_000_000;

/** The leader's knowledge of what its followers know. */
export class CommitNotices {
  readonly #raft: Leader;
  #term: Term = 0;
  /** By member: the highest commit index that was sent to it. */
  readonly #sentCommit = new Map<MemberId, LogIndex>();
  /** By member: when its clients' last request arrived. */
  readonly #requestedAtUs = new Map<MemberId, number>();

  constructor(raft: Leader) {
    this.#raft = raft;
  }

  /** Notes that a member has passed on a request of its clients. It then also gets each entry at once. */
  requested(member: MemberId, nowUs: number): void {
    this.#requestedAtUs.set(member, nowUs);
    this.#raft.expedite(member, nowUs + clientsUs);
  }

  /** Whether any member has ever passed on a request. */
  get areNeeded(): boolean {
    return this.#requestedAtUs.size > 0;
  }

  /** The notices that are due now, besides the messages that are being sent. Empty on a board that does not lead. */
  due(sending: readonly Message[], nowUs: number): readonly Heartbeat[] {
    const { term, commitIndex } = this.#raft;
    if (term !== this.#term) this.#sentCommit.clear();
    this.#term = term;
    for (const message of sending) {
      if (message.type === "append")
        this.#note(message.to, Math.min(message.commit, message.prevIndex + message.entries.length));
    }
    const notices: Heartbeat[] = [];
    for (const { member, matchIndex } of this.#raft.followers()) {
      if (nowUs - (this.#requestedAtUs.get(member) ?? Number.NEGATIVE_INFINITY) > clientsUs) continue;
      // A follower commits only entries that are known to agree with the leader's.
      const committed = Math.min(matchIndex, commitIndex);
      if (committed <= (this.#sentCommit.get(member) ?? 0)) continue;
      this.#note(member, committed);
      const notice = this.#raft.commitNotice(member);
      assertInvariant(notice !== null, "a leader has a notice for each follower", () => `none for ${member}`);
      notices.push(notice);
    }
    return notices;
  }

  #note(member: MemberId, index: LogIndex): void {
    this.#sentCommit.set(member, Math.max(index, this.#sentCommit.get(member) ?? 0));
  }
}
