/**
 * A leader's record of one follower's log, and of its fetch.
 *
 * There is no next index and no window: each fetch names the entries that it wants, and the follower sends the next one
 * only after it has flushed them. So a slow follower slows down its own replication, and nothing queues up for it.
 */

import type { Progress } from "../progress.ts";
import type { Fetch, LogIndex, Snapshot, TimeUs } from "../types.ts";

/** The last answer with entries, until a fetch acknowledges some of them. */
export type InFlight = { readonly prevIndex: LogIndex; readonly bytes: number; readonly sentInRound: number };

/** A snapshot transfer to one follower. It ends when the follower no longer needs it, or restarts with a new state. */
export type SnapshotSending = {
  readonly mode: "snapshot";
  readonly snapshot: Snapshot;
  /** The follower has reported that it holds all parts before this one. Only grows. */
  heldParts: number;
  /** The round in which part `heldParts` was last sent; `null` if it was not sent yet. */
  sentInRound: number | null;
};

/** What pull adds to the leader's record of a follower. */
export type PullProgress = Omit<Progress, "sending"> & {
  /** Starts as `probe`. */
  sending: { readonly mode: "probe" | "replicate" } | SnapshotSending;
  /** The follower's latest fetch, until it is answered: with the next round at the latest. */
  parked: Fetch | null;
  inFlight: InFlight | null;
  /** When the leader last announced itself to it. */
  announcedAt: TimeUs;
};

/** Adds pull's fields to a new record. */
export function track(progress: Progress): PullProgress {
  const { member, matchIndex, lap, isRecovering, advancedAt, lastContactAt, answeredRound } = progress;
  return {
    member,
    matchIndex,
    lap,
    isRecovering,
    advancedAt,
    lastContactAt,
    answeredRound,
    sending: { mode: "probe" },
    parked: null,
    inFlight: null,
    announcedAt: Number.NEGATIVE_INFINITY,
  };
}
