/** When a board that does not lead starts an election (§3.4), and when it repeats its requests. */

import { isVoter } from "./configuration.ts";
import { type Asking, campaign, requestVotes } from "./election.ts";
import { answerDeferredPreVotes, startPreVote } from "./pre-vote.ts";
import { restartElectionTimer, type State, setLeader } from "./state.ts";
import type { MemberId, TimeUs } from "./types.ts";

/** Handles a tick on a board that is not the leader. */
export function electionTick(state: State): void {
  const asking = askingRoleOf(state);
  if (state.now >= timeoutAt(state)) electionTimedOut(state);
  else if (asking !== null && state.now >= nextRequestAt(state)) requestVotes(state, asking);
}

/** When `electionTick` must next be called. */
export function electionTickDeadline(state: State): TimeUs {
  return Math.min(timeoutAt(state), nextRequestAt(state));
}

/** When the board campaigns, unless a leader's message or a vote restarts its timer. */
export function timeoutAt({ electionDeadline, patientUntil }: State): TimeUs {
  return Math.max(electionDeadline, patientUntil);
}

/** The election timeout has passed without a message from the leader. */
function electionTimedOut(state: State): void {
  setLeader(state, null);
  // A board with pending saves cannot be elected, so it waits for `onDiskIdle`. A hanging disk then delays no other board.
  if (state.log.lastPendingSave !== null) {
    state.electionDeadline = Number.POSITIVE_INFINITY;
    return;
  }
  restartElectionTimer(state);
  if (!mayCampaign(state)) return;
  if (state.rules.mustPreVote()) startPreVote(state);
  else campaign(state, "timeout");
}

/**
 * A removed voter may still campaign until its removal is committed, without counting its own vote: its log may be the
 * only one that can win (§4.2.2). Any configuration from the commit index on may turn out to be the committed one.
 */
function mayCampaign({ log, commitIndex, id }: State): boolean {
  return log.configurationsFrom(commitIndex).some((configuration) => isVoter(configuration, id));
}

/** When unanswered requests are sent again: one heartbeat interval after they were last sent. */
function nextRequestAt(state: State): TimeUs {
  const asking = askingRoleOf(state);
  return asking === null ? Number.POSITIVE_INFINITY : asking.askedAt + state.options.heartbeatUs;
}

/** The board's role if it has sent requests. Those of a candidate leave only when its own vote is durable. */
function askingRoleOf({ id, role }: State): Asking | null {
  return role.name === "preCandidate" || (role.name === "candidate" && role.votes.has(id)) ? role : null;
}

// Beyond Figure 2: the disk and the broker move the timeout

/** All saves are durable: starts the election and answers the pre-votes that waited for the disk. */
export function onDiskIdle(state: State): void {
  if (state.role.name !== "leader" && state.electionDeadline === Number.POSITIVE_INFINITY) electionTimedOut(state);
  answerDeferredPreVotes(state);
}

/** Shortens the timeout, since the leader's process is gone. With leases, it lasts until the leader can hold none (§6.4.1). */
export function onLeaderGone(state: State, leader: MemberId): void {
  if (state.role.name !== "follower" || state.leader !== leader || !state.rules.mayActOnHint()) return;
  state.patientUntil = state.now;
  if (state.options.leaseReads) {
    const promisedUntil = state.lastLeaderContactAt + state.options.electionTimeoutMinUs;
    state.electionDeadline = Math.min(state.electionDeadline, Math.max(state.now, promisedUntil));
    return;
  }
  setLeader(state, null);
  state.lastLeaderContactAt = Number.NEGATIVE_INFINITY;
  // Random, because all followers get the hint at about the same time.
  const soon = state.now + state.random.between(1, Math.floor(state.options.heartbeatUs / 5));
  state.electionDeadline = Math.min(state.electionDeadline, soon);
  answerDeferredPreVotes(state);
}
