/** Numbered rounds: a follower that returns a round's number confirms that it followed this leader after its start (§6.4). */

import type { Leadership, State } from "./state.ts";

/** Starts a round to all followers and assigns it to the reads that wait for one. */
export function beginRound(state: State, leadership: Leadership): void {
  nextRound(state, leadership);
  leadership.lastFullRoundAt = state.now;
  for (const read of leadership.reads) read.round ??= leadership.round;
  state.replication.sendRound(state, leadership);
}

/** Takes the next number. A lease counts from now, before any follower can have received it. */
export function nextRound(state: State, leadership: Leadership): void {
  const { pendingRounds } = leadership;
  // Older rounds cannot renew a lease. While appends replace heartbeats, a majority may answer no round for hours.
  const since = state.now - state.options.electionTimeoutMinUs;
  while ((pendingRounds[0]?.startedAt ?? state.now) < since) pendingRounds.shift();
  leadership.round += 1;
  pendingRounds.push({ round: leadership.round, startedAt: state.now });
}
