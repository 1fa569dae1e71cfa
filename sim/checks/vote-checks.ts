/**
 * Checks votes and elections (§3.4, §3.6.1): a member votes once in a term, for a candidate whose log is up to date,
 * and a term has at most one leader. Votes and promises are kept over restarts of a board, as its disk must keep them.
 */

import {
  acknowledgementOf,
  type Configuration,
  type LogIndex,
  type MemberId,
  type Term,
  type VoteRequest,
} from "../../device/raft/index.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import { forgetOldest } from "../kernel/forget-oldest.ts";
import type { LogMirror } from "./log-mirror.ts";
import { isQuorum } from "./quorum.ts";
import type { Situation } from "./situations.ts";
import type { BrokenInvariant } from "./violation.ts";

/** The votes and terms that one member has sent to others, which rely on them. */
type Promises = {
  /** The latest term in which it voted or acknowledged entries. */
  latestTerm: Term;
  /** The candidate that got its vote, by term. */
  readonly votes: Map<Term, MemberId>;
};

/** A member's latest campaign. It ends with the member's process. */
type Candidacy = {
  readonly term: Term;
  /** The voters to which it sent a request, and those whose vote it received. Both include the candidate. */
  readonly asked: Set<MemberId>;
  readonly granted: Set<MemberId>;
};

/** The last entry of a log, on which a vote depends (§3.6.1). */
type LogEnd = { readonly index: LogIndex; readonly term: Term };

/** Observes the votes of all members and the leaders of all terms. */
export class VoteChecks {
  readonly #situations: Set<Situation>;
  readonly #promises = new Map<MemberId, Promises>();
  /** The members that voted for themselves, by term. */
  readonly #candidates = new Map<Term, Set<MemberId>>();
  readonly #candidacies = new Map<MemberId, Candidacy>();
  /** The latest term that a candidate began. */
  #latestTerm: Term = 0;
  /** By term and candidate: the end of its log when it requested votes or pre-votes for that term. */
  readonly #logsOfCandidates = new Map<string, LogEnd>();
  readonly #leaders = new Map<Term, MemberId>();
  #elections = 0;

  /** Adds the situations that it recognizes to `situations`. */
  constructor(situations: Set<Situation>) {
    this.#situations = situations;
  }

  /** The number of elections won. */
  get elections(): number {
    return this.#elections;
  }

  /** Checks a saved term and vote. Only a candidate begins a term and gets votes; a pre-vote does neither (§9.6). */
  saving(member: MemberId, term: Term, votedFor: MemberId | null, log: LogMirror): BrokenInvariant | null {
    if (votedFor === member) {
      this.#campaigned(member, term);
      return null;
    }
    const brokenVote = votedFor === null ? null : this.#checkVotedFor(term, votedFor, log);
    if (term <= this.#latestTerm) return brokenVote;
    const detail = `it is in term ${term}, in which no board campaigned`;
    return { invariant: "a term begins with a candidate", detail };
  }

  /** Checks a message from a member whose log is `log`. */
  sent(message: PeerMessage, log: LogMirror): BrokenInvariant | null {
    switch (message.type) {
      case "preVote":
        this.#votesRequested(message);
        return null;
      case "vote":
        this.#votesRequested(message);
        // No save shows a candidacy that a later term ended in the same turn, but its requests still leave.
        this.#noteCandidate(message.from, message.term);
        this.#candidacyIn(message.term, message.from)?.asked.add(message.to);
        return this.#voted(message.from, message.term, message.from);
      case "preVoteReply":
        return message.granted ? this.#checkCandidate(message.term, message.to, log) : null;
      case "voteReply":
        return message.granted ? this.#voted(message.from, message.term, message.to) : null;
      case "appendAccepted":
      case "fetch":
        if (acknowledgementOf(message) !== null) this.#promised(message.from, message.term);
        return null;
      default:
        return null;
    }
  }

  /** Records a message that a member receives. */
  received(message: PeerMessage): void {
    if (message.type !== "voteReply" || !message.granted) return;
    this.#candidacyIn(message.term, message.to)?.granted.add(message.from);
  }

  /** Records that a member's process starts. Votes for its earlier process no longer count. */
  started(member: MemberId): void {
    this.#candidacies.delete(member);
  }

  /** Checks the term and the vote that a restarted member read from its disk. */
  restarted(member: MemberId, term: Term, votedFor: MemberId | null): BrokenInvariant | null {
    const promises = this.#promises.get(member);
    if (promises === undefined) return null;
    const { latestTerm, votes } = promises;
    const vote = votes.get(term);
    if (vote !== undefined) this.#situations.add("a board restarts in a term in which it voted");
    const votedOtherwise = vote !== undefined && vote !== votedFor;
    if (term >= latestTerm && !votedOtherwise) return null;
    const detail =
      term < latestTerm
        ? `it sent a message in term ${latestTerm}, but is now in term ${term}`
        : `it voted for ${vote} in term ${term}, but after its restart it remembers ${votedFor === null ? "no vote" : `a vote for ${votedFor}`}`;
    return { invariant: "a board keeps its promises", detail };
  }

  /** Checks that a term had no leader before, not even the same one: its log may be shorter by now. */
  elected(member: MemberId, term: Term): BrokenInvariant | null {
    if ([...this.#leaders.values()].includes(member)) this.#situations.add("a board leads again");
    const other = this.#leaders.get(term);
    this.#leaders.set(term, member);
    this.#elections += 1;
    forgetOldest(this.#leaders, termsKept);
    if (other === undefined) return null;
    if (other === member) return { invariant: "a board wins a term once", detail: `it has led term ${term} before` };
    return { invariant: "election safety", detail: `term ${term} already has leader ${other}` };
  }

  /** Checks that a new leader has the votes of a majority, which it requested since its last start. */
  checkMajority(member: MemberId, term: Term, configuration: Configuration): BrokenInvariant | null {
    const candidacy = this.#candidacyIn(term, member);
    const votes = [...(candidacy?.granted ?? [])].filter((voter) => candidacy?.asked.has(voter));
    if (isQuorum(configuration, (voter) => votes.includes(voter))) return null;
    const nameOf = (voter: MemberId): string => (voter === member ? "its own" : voter);
    const detail = `it leads in term ${term} with only these votes: ${votes.map(nameOf).join(", ") || "none"}`;
    return { invariant: "a leader has the votes of a majority", detail };
  }

  #candidacyIn(term: Term, member: MemberId): Candidacy | undefined {
    const candidacy = this.#candidacies.get(member);
    return candidacy?.term === term ? candidacy : undefined;
  }

  #campaigned(member: MemberId, term: Term): void {
    this.#latestTerm = Math.max(this.#latestTerm, term);
    if (this.#candidacyIn(term, member) === undefined) {
      this.#candidacies.set(member, { term, asked: new Set([member]), granted: new Set([member]) });
    }
    this.#noteCandidate(member, term);
  }

  #noteCandidate(member: MemberId, term: Term): void {
    this.#candidates.set(term, (this.#candidates.get(term) ?? new Set()).add(member));
    forgetOldest(this.#candidates, termsKept);
  }

  #votesRequested({ from, term, lastIndex, lastTerm }: VoteRequest): void {
    const key = `${term} ${from}`;
    const earlier = this.#logsOfCandidates.get(key);
    const end = { index: lastIndex, term: lastTerm };
    // The candidate's log may change between two requests, and a vote may answer either.
    if (earlier === undefined || isUpToDate(end, earlier)) this.#logsOfCandidates.set(key, end);
    forgetOldest(this.#logsOfCandidates, termsKept);
  }

  #checkVotedFor(term: Term, votedFor: MemberId, log: LogMirror): BrokenInvariant | null {
    if (this.#candidates.get(term)?.has(votedFor) === true) return this.#checkCandidate(term, votedFor, log);
    return { invariant: "votes are for candidates", detail: `in term ${term} it voted for ${votedFor}` };
  }

  /** A vote or pre-vote requires a candidate's log that is at least as up to date as the voter's (§3.6.1). */
  #checkCandidate(term: Term, votedFor: MemberId, log: LogMirror): BrokenInvariant | null {
    const candidate = this.#logsOfCandidates.get(`${term} ${votedFor}`);
    if (candidate === undefined) return null;
    const own = { index: log.lastIndex, term: log.termAt(log.lastIndex) ?? 0 };
    if (isUpToDate(candidate, own)) {
      if (candidate.index < own.index) this.#situations.add("a shorter log of a later term wins a vote");
      return null;
    }
    const detail = `it votes for ${votedFor}, whose log ends at entry ${candidate.index} of term ${candidate.term}, although its own ends at entry ${own.index} of term ${own.term}`;
    return { invariant: "votes are for logs that are up to date", detail, entries: [candidate.index, own.index] };
  }

  /** A member votes for one candidate in a term (§3.4). */
  #voted(member: MemberId, term: Term, candidate: MemberId): BrokenInvariant | null {
    const { votes } = this.#promised(member, term);
    const other = votes.get(term);
    votes.set(term, candidate);
    forgetOldest(votes, votesKept);
    if (other === undefined || other === candidate) return null;
    const detail = `in term ${term} it voted for ${other}, then for ${candidate}`;
    return { invariant: "one vote a term", detail };
  }

  /** Records that a member must not return to a term before `term`. Returns all its promises. */
  #promised(member: MemberId, term: Term): Promises {
    const promises = this.#promises.get(member) ?? { latestTerm: 0, votes: new Map() };
    promises.latestTerm = Math.max(promises.latestTerm, term);
    this.#promises.set(member, promises);
    return promises;
  }
}

/** Whether a candidate's log is at least as up to date as a voter's. */
function isUpToDate(candidate: LogEnd, voter: LogEnd): boolean {
  return candidate.term > voter.term || (candidate.term === voter.term && candidate.index >= voter.index);
}

const termsKept = 4_096;
const votesKept = 64;
