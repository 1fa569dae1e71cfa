/** Heartbeat rounds: they keep followers from campaigning, and the replies confirm the leader (§3.4, §6.4). */

import { nextRound } from "../rounds.ts";
import { type Leadership, type State, send } from "../state.ts";
import type { Heartbeat, TimeUs } from "../types.ts";
import type { PushProgress } from "./progress.ts";
import { batchDueAt } from "./thrift.ts";

/** Sends the latest round to all followers. */
export function sendRound(state: State, leadership: Leadership<PushProgress>): void {
  for (const progress of leadership.progress.values()) sendHeartbeat(state, leadership, progress);
}

/** Sends the heartbeats that are due. Reads never wait for such a round: a follower that it skips does not answer it. */
export function sendDueHeartbeats(state: State, leadership: Leadership<PushProgress>): void {
  let begun = false;
  for (const progress of leadership.progress.values()) {
    if (heartbeatDueAt(state, progress) > state.now) continue;
    if (!begun) nextRound(state, leadership);
    begun = true;
    sendHeartbeat(state, leadership, progress);
  }
}

/** When the next heartbeat or batch is due. */
export function leaderDeadline(state: State, leadership: Leadership<PushProgress>): TimeUs {
  let deadline = Number.POSITIVE_INFINITY;
  for (const progress of leadership.progress.values()) {
    const heartbeatAt = heartbeatDueAt(state, progress);
    deadline = Math.min(deadline, heartbeatAt, batchDueAt(state, progress) ?? heartbeatAt);
  }
  return deadline;
}

/**
 * An append serves as a heartbeat, but its reply waits for the follower's disk. So a follower that is silent for half an
 * election timeout gets a real one, or a long flush would cost the leader its quorum.
 */
function heartbeatDueAt({ options }: State, { lastSentAt, lastRoundAt, lastContactAt }: PushProgress): TimeUs {
  const silentUntil = Math.max(lastContactAt, lastRoundAt) + Math.floor(options.electionTimeoutMinUs / 2);
  return Math.min(lastSentAt + options.heartbeatUs, silentUntil);
}

function sendHeartbeat(state: State, leadership: Leadership<PushProgress>, progress: PushProgress): void {
  progress.lastRoundAt = state.now;
  send(state, heartbeatTo(state, progress, leadership.round));
}

/** The round of a heartbeat that only carries the commit index, and needs no reply. Real rounds start at 1. */
export const noRound = 0;

/** Creates a heartbeat, which the caller must send now. */
export function heartbeatTo(state: State, progress: PushProgress, round: number): Heartbeat {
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
