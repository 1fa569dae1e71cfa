/**
 * Pre-vote (§9.6): before it raises its term, a board asks whether it would win. A board that was cut off then returns in
 * its old term, and does not depose the leader. Nothing here changes a term or a vote.
 */

import {
  answer,
  campaign,
  campaignReasons,
  giveUpIfLost,
  isProtected,
  isUpToDate,
  isWon,
  requestVotes,
  voteSaveUs,
} from "./election.ts";
import { becomeLeader } from "./leadership.ts";
import { becomeFollower, emit, type Role, type State } from "./state.ts";
import type { MemberId, VoteReply, VoteRequest } from "./types.ts";

type PreCandidate = Extract<Role, { readonly name: "preCandidate" }>;

/** Asks the voters whether they would vote for this board in the next term. */
export function startPreVote(state: State): void {
  const votesInTerm = votesInTermOf(state.role);
  const votes = new Map([[state.id, true]]);
  const role: PreCandidate = { name: "preCandidate", votes, votesInTerm, askedAt: state.now };
  state.role = role;
  emit(state, { type: "role", role: "preCandidate", term: state.term, ...campaignReasons.timeout });
  requestVotes(state, role);
  countPreVotes(state, role);
}

/** Answers whether this board would vote for the sender, without a promise. */
export function onPreVote(state: State, request: VoteRequest): void {
  if (mustDefer(state, request)) {
    state.deferredPreVotes.set(request.from, request);
    return;
  }
  const granted = request.term > state.term && isUpToDate(state, request);
  if (granted) yieldTo(state, request.from);
  // The sender has lost the leader too, and this board has the better chance, so it need not wait for its own timeout.
  else if (state.leader !== null && request.term > state.term) state.electionDeadline = state.now;
  answer(state, request, granted);
}

/** Counts a voter's answer. */
export function onPreVoteReply(state: State, message: VoteReply): void {
  const { role } = state;
  if (role.name !== "preCandidate") return;
  role.votes.set(message.from, message.granted);
  countPreVotes(state, role);
}

function countPreVotes(state: State, { votes }: PreCandidate): void {
  if (isWon(state, votes)) campaign(state, "preVote");
  else giveUpIfLost(state, votes);
}

// Yielding: boards that lose the same leader at the same moment would otherwise split the votes

/** Lets another board campaign first, but not each time that it repeats its request, since it may never win. */
function yieldTo(state: State, other: MemberId): void {
  // Time for two consecutive saves: the candidate's own vote, then those of the voters.
  const holdUs = state.options.heartbeatUs + 2 * voteSaveUs(state);
  const yieldedAt = state.yieldedAt.get(other) ?? Number.NEGATIVE_INFINITY;
  if (state.now < yieldedAt + holdUs + state.options.electionTimeoutMinUs) return;
  state.yieldedAt.set(other, state.now);
  if (state.role.name === "preCandidate" && other < state.id) {
    becomeFollower(state, null, `${other} campaigns first`);
    state.electionDeadline = state.now;
  }
  if (state.role.name !== "follower") return;
  state.electionDeadline = Math.max(state.electionDeadline, state.now + holdUs);
}

// Deferred pre-votes: the answer follows as soon as it can be a yes, so that the sender need not ask again

/** A board with pending saves cannot vote, since a vote must be durable first. */
function mustDefer(state: State, request: VoteRequest): boolean {
  return isProtected(state, request) || state.log.lastPendingSave !== null;
}

/** Answers the pre-votes received while this board had a leader or its disk was busy. */
export function answerDeferredPreVotes(state: State): void {
  if (state.deferredPreVotes.size === 0) return;
  const deferred = [...state.deferredPreVotes.values()];
  state.deferredPreVotes.clear();
  for (const request of deferred) onPreVote(state, request);
}

// Late votes: a candidate that has timed out is still in its term, so slow voters can still elect it

/** Counts a vote that arrives during the next pre-vote. */
export function onLateVote(state: State, { votesInTerm }: PreCandidate, message: VoteReply): void {
  if (votesInTerm === null) return;
  votesInTerm.set(message.from, message.granted);
  if (isWon(state, votesInTerm)) becomeLeader(state, votesInTerm);
}

/** The votes of this term's election; `null` unless this process started it and it is still open. */
function votesInTermOf(role: Role): Map<MemberId, boolean> | null {
  if (role.name === "candidate") return role.votes;
  return role.name === "preCandidate" ? role.votesInTerm : null;
}
