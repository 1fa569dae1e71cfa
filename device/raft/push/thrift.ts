/**
 * Thrifty replication: new entries go at once to the followers that the last commit needed, and in batches to the others.
 *
 * A commit waits only for the fastest quorum, but each append costs the leader two messages and its receiver a flush. If a
 * needed follower slows down, a spare one completes the quorum with its next batch, and so takes that follower's place.
 * See `docs/decisions/0031-spare-followers-get-batches.md`.
 */

import type { Leadership, State } from "../state.ts";
import type { TimeUs } from "../types.ts";
import type { PushProgress } from "./progress.ts";

/** This many entries are worth an append of their own. */
const fullBatchEntries = 16;

/** Call when the commit index has advanced: notes which followers the quorum did not include. */
export function markSpareFollowers({ commitIndex }: State, leadership: Leadership<PushProgress>): void {
  for (const progress of leadership.progress.values()) progress.isSpare = progress.matchIndex < commitIndex;
}

/** Until when the leader holds back a follower's unsent entries; `null` if there are none, or if it may send them now. */
export function batchDueAt({ log, now, options }: State, progress: PushProgress): TimeUs | null {
  if (!progress.isSpare || progress.sending.mode !== "replicate" || now < progress.expeditedUntil) return null;
  const unsent = log.lastIndex + 1 - progress.nextIndex;
  if (unsent === 0 || unsent >= Math.min(fullBatchEntries, options.appendEntriesMax)) return null;
  const dueAt = progress.lastAppendAt + options.batchIntervalUs;
  return dueAt > now ? dueAt : null;
}
