/**
 * Fetches as heartbeats (§3.4, §6.4). The leader begins a round in each heartbeat interval, and for reads. A new round
 * answers all parked fetches, and each follower returns its number with the next fetch.
 */

import type { RaftOptions } from "../options.ts";
import { beginRound } from "../rounds.ts";
import { type Leadership, type State, send } from "../state.ts";
import type { DurationUs, TimeUs } from "../types.ts";
import type { PullProgress } from "./progress.ts";

/** After this time a fetch or its answer counts as lost: a fetch is parked for at most one heartbeat interval. */
export function fetchTimeoutUs({ heartbeatUs }: RaftOptions): DurationUs {
  return Math.ceil(1.5 * heartbeatUs);
}

/** Sends the latest round to the members that do not fetch. The others get it in the answer to their fetch. */
export function sendRound(state: State, leadership: Leadership<PullProgress>): void {
  const { id: from, term, now, options, rules } = state;
  for (const progress of leadership.progress.values()) {
    if (progress.parked !== null || now < progress.announcedAt + options.heartbeatUs) continue;
    const silentUs = progress.answeredRound === 0 ? Number.POSITIVE_INFINITY : now - progress.lastContactAt;
    if (!rules.mustAnnounce(silentUs, fetchTimeoutUs(options))) continue;
    progress.announcedAt = now;
    send(state, { type: "announce", from, to: progress.member, term, round: leadership.round });
  }
}

/** Begins a round if none has begun for a heartbeat interval. */
export function beginDueRound(state: State, leadership: Leadership<PullProgress>): void {
  if (state.now >= leaderDeadline(state, leadership)) beginRound(state, leadership);
}

/** When the next round is due. */
export function leaderDeadline({ options }: State, { progress, lastFullRoundAt }: Leadership<PullProgress>): TimeUs {
  return progress.size === 0 ? Number.POSITIVE_INFINITY : lastFullRoundAt + options.heartbeatUs;
}
