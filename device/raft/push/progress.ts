/**
 * A leader's record of one follower's log, and how the leader sends to it.
 *
 * `probe`: the match index is unknown, so the leader sends one append at a time. `replicate`: it is known, so the
 * leader pipelines appends within limits. `snapshot`: the entries that the follower needs are compacted, so the leader
 * sends its state in parts.
 */

import { assertInvariant } from "../invariant.ts";
import type { DurationUs, LogIndex, MemberId, Snapshot, TimeUs } from "../types.ts";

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

/** A leader's record of one follower, for one term and while that follower is a member. */
export type Progress = {
  readonly member: MemberId;
  /** The highest index up to which the follower's durable log is known to match the leader's. Only grows. */
  matchIndex: LogIndex;
  /** The next entry to send: after `matchIndex`. A probe may move it back. */
  nextIndex: LogIndex;
  /** Starts as `probe`. */
  sending: Sending;
  /** Whether the follower was sent a snapshot and has not caught up since. */
  isRecovering: boolean;
  /** When the follower last acknowledged new entries or a new part of a snapshot. */
  advancedAt: TimeUs;
  /**
   * How long the leader waits for an acknowledgement before it resends an append, but at least a heartbeat interval.
   * Twice the measured response time, because resent entries would delay a busy follower further.
   */
  retryTimeoutUs: DurationUs;
  /** When the leader last sent anything to it, and last received a reply from it in this term. */
  lastSentAt: TimeUs;
  lastContactAt: TimeUs;
  /** When the leader last sent it an append. */
  lastAppendAt: TimeUs;
  /** Whether the last commit did not need this follower, which then gets entries in batches. Each commit sets it. */
  isSpare: boolean;
  /** The host has asked for no batches before this time. */
  expeditedUntil: TimeUs;
  /** The latest heartbeat round that the follower answered. Only grows. */
  answeredRound: number;
};

/** Creates the record of a follower that has not replied yet. It counts as active for one election timeout. */
export function createProgress(member: MemberId, matchIndex: LogIndex, nextIndex: LogIndex, now: TimeUs): Progress {
  return {
    member,
    matchIndex,
    nextIndex,
    sending: { mode: "probe", askedAt: null },
    isRecovering: false,
    advancedAt: now,
    retryTimeoutUs: 0,
    lastSentAt: Number.NEGATIVE_INFINITY,
    lastContactAt: now,
    lastAppendAt: Number.NEGATIVE_INFINITY,
    isSpare: false,
    expeditedUntil: Number.NEGATIVE_INFINITY,
    answeredRound: 0,
  };
}

/** Starts probing from `nextIndex`, but not below the match index, after a rejection or a lost message. */
export function beginProbe(progress: Progress, nextIndex: LogIndex): void {
  progress.sending = { mode: "probe", askedAt: null };
  progress.nextIndex = Math.max(nextIndex, progress.matchIndex + 1);
}

/** Starts pipelining appends, because the match index is known. */
export function beginReplicate(progress: Progress): void {
  progress.sending = { mode: "replicate", inFlight: [], bytesInFlight: 0 };
  progress.nextIndex = progress.matchIndex + 1;
}

/** Sets the match index and removes the acknowledged appends from `inFlight`. */
export function updateMatch(progress: Progress, index: LogIndex): void {
  progress.matchIndex = index;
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
