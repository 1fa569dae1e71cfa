/** How far a follower is behind its leader, whose log keeps growing (§4.2.1). */

import type { Progress } from "./progress.ts";
import type { State } from "./state.ts";

/** Call after an acknowledgement: begins the next lap if it completes this one. */
export function noteLap({ log, now }: State, { lap, matchIndex }: Progress): void {
  if (matchIndex < lap.endIndex) return;
  lap.completeAsOf = lap.startedAt;
  lap.endIndex = log.lastIndex;
  lap.startedAt = now;
}

/** Whether a follower is close enough to the end of the leader's log to become a voter. */
export function hasCaughtUp({ rules, log, now, options }: State, { matchIndex, lap }: Progress): boolean {
  // The leader itself holds entries back for a batch interval.
  const lagUsMax = options.electionTimeoutMaxUs + options.batchIntervalUs;
  return rules.isCaughtUp(matchIndex, log.lastIndex, options.promotionLagEntriesMax, now - lap.completeAsOf, lagUsMax);
}
