/** Heartbeat rounds: they keep followers from campaigning, and the replies confirm the leader (§3.4, §6.4). */

import { type Leadership, type State, send } from "../state.ts";
import type { Heartbeat } from "../types.ts";
import type { Progress } from "./progress.ts";

/** Starts a round to all followers and assigns it to the reads that wait for one. */
export function beginRound(state: State, leadership: Leadership): void {
  nextRound(state, leadership);
  leadership.lastFullRoundAt = state.now;
  for (const read of leadership.reads) read.round ??= leadership.round;
  for (const progress of leadership.progress.values()) sendHeartbeat(state, leadership, progress);
}

/**
 * Sends a heartbeat to each follower that was sent nothing for a heartbeat interval, since an append serves as a
 * heartbeat. Reads never wait for such a round: a follower that it skips does not answer it.
 */
export function sendDueHeartbeats(state: State, leadership: Leadership): void {
  const dueAt = state.now - state.options.heartbeatUs;
  let begun = false;
  for (const progress of leadership.progress.values()) {
    if (progress.lastSentAt > dueAt) continue;
    if (!begun) nextRound(state, leadership);
    begun = true;
    sendHeartbeat(state, leadership, progress);
  }
}

function nextRound(state: State, leadership: Leadership): void {
  const { pendingRounds } = leadership;
  // Older rounds cannot renew a lease. While appends replace heartbeats, a majority may answer no round for hours.
  const since = state.now - state.options.electionTimeoutMinUs;
  while ((pendingRounds[0]?.startedAt ?? state.now) < since) pendingRounds.shift();
  leadership.round += 1;
  pendingRounds.push({ round: leadership.round, startedAt: state.now });
}

function sendHeartbeat(state: State, leadership: Leadership, progress: Progress): void {
  send(state, heartbeatTo(state, progress, leadership.round));
}

/** The round of a heartbeat that only carries the commit index, and needs no reply. Real rounds start at 1. */
export const noRound = 0;

/** Creates a heartbeat, which the caller must send now. */
export function heartbeatTo(state: State, progress: Progress, round: number): Heartbeat {
  progress.lastSentAt = state.now;
  return {
    type: "heartbeat",
    from: state.id,
    to: progress.member,
    term: state.term,
    commit: state.commitIndex,
    // The follower may hold conflicting entries after this index. It must not commit them.
    match: progress.matchIndex,
    round,
  };
}
