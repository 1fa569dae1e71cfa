/**
 * A leader's record of one follower's log, and how the leader sends to it.
 *
 * `probe`: the match index is unknown, so the leader sends one append at a time. `replicate`: it is known, so the
 * leader pipelines appends within limits. `snapshot`: the entries that the follower needs are compacted, so the leader
 * sends its state in parts.
 */

import { assertInvariant } from "../invariant.ts";
import type { Progress } from "../progress.ts";
import type { DurationUs, LogIndex, Snapshot, TimeUs } from "../types.ts";

/** An append that was sent and is not acknowledged yet. */
export type InFlight = { readonly lastIndex: LogIndex; readonly bytes: number; readonly sentAt: TimeUs };

/** The current way of sending to one follower. */
export type Sending =
  /** `askedAt`: when the pending probe was sent; `null` if none is pending. */
  { readonly mode: "probe"; askedAt: TimeUs | null } | Replicating | SnapshotSending;

/** The appends in flight to one follower, the oldest first, and the sum of their bytes. A change of mode forgets them. */
export type Replicating = { readonly mode: "replicate"; readonly inFlight: InFlight[]; bytesInFlight: number };

/** A snapshot transfer to one follower. It ends when the follower no longer needs it, or restarts with a new state. */
export type SnapshotSending = {
  readonly mode: "snapshot";
  readonly snapshot: Snapshot;
  /** The follower has reported that it holds all parts before this one. Only grows. */
  heldParts: number;
  /** The next part to send. Parts from `heldParts` up to it are in flight. */
  nextPart: number;
  /** Whether the leader already resent a lost part since the follower's last progress. */
  rewound: boolean;
  /** When the leader last sent a part. */
  sentAt: TimeUs;
  /** How long the leader waits for an acknowledgement before it resends parts. Doubles with each retry. */
  retryTimeoutUs: DurationUs;
};

/** What push adds to the leader's record of a follower. */
export type PushProgress = Omit<Progress, "sending"> & {
  /** The next entry to send: after `matchIndex`. A probe may move it back. */
  nextIndex: LogIndex;
  /** Starts as `probe`. */
  sending: Sending;
  /**
   * How long the leader waits for an acknowledgement before it resends an append, but at least a heartbeat interval.
   * Twice the measured response time, because resent entries would delay a busy follower further.
   */
  retryTimeoutUs: DurationUs;
  /** When the leader last sent anything to it. */
  lastSentAt: TimeUs;
  /** When the leader last sent it a heartbeat that needs a reply. */
  lastRoundAt: TimeUs;
  /** When the leader last sent it an append. */
  lastAppendAt: TimeUs;
  /** Whether the last commit did not need this follower, which then gets entries in batches. Each commit sets it. */
  isSpare: boolean;
  /** The host has asked for no batches before this time. */
  expeditedUntil: TimeUs;
};

/** Adds push's fields to a new record. The leader probes from `nextIndex`. */
export function track(progress: Progress, nextIndex: LogIndex): PushProgress {
  const { member, matchIndex, lap, isRecovering, advancedAt, lastContactAt, answeredRound } = progress;
  return {
    member,
    matchIndex,
    lap,
    isRecovering,
    advancedAt,
    lastContactAt,
    answeredRound,
    nextIndex,
    sending: { mode: "probe", askedAt: null },
    retryTimeoutUs: 0,
    lastSentAt: Number.NEGATIVE_INFINITY,
    lastRoundAt: Number.NEGATIVE_INFINITY,
    lastAppendAt: Number.NEGATIVE_INFINITY,
    isSpare: false,
    expeditedUntil: Number.NEGATIVE_INFINITY,
  };
}

/** Starts probing from `nextIndex`, but not below the match index, after a rejection or a lost message. */
export function beginProbe(progress: PushProgress, nextIndex: LogIndex): void {
  progress.sending = { mode: "probe", askedAt: null };
  progress.nextIndex = Math.max(nextIndex, progress.matchIndex + 1);
}

/** Starts pipelining appends, because the match index is known. */
export function beginReplicate(progress: PushProgress): void {
  progress.sending = { mode: "replicate", inFlight: [], bytesInFlight: 0 };
  progress.nextIndex = progress.matchIndex + 1;
}

/** Removes the appends up to the match index from `inFlight`. */
export function releaseAcknowledged(progress: PushProgress): void {
  progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1);
  const { sending } = progress;
  if (sending.mode !== "replicate") return;
  while (sending.inFlight.length > 0) {
    const oldest = sending.inFlight[0];
    if (oldest === undefined || oldest.lastIndex > progress.matchIndex) break;
    sending.bytesInFlight -= oldest.bytes;
    sending.inFlight.shift();
  }
  assertInvariant(
    sending.inFlight.length > 0 || sending.bytesInFlight === 0,
    "counters of bytes return to zero",
    () => `${sending.bytesInFlight} bytes in flight to ${progress.member}, but no append`,
  );
}
