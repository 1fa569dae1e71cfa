/** The rules beyond Figure 2, each a small pure function. Most are from the dissertation ("§"). */

import type { Configuration, DurationUs, LogIndex, MemberId, Term, TimeUs } from "../types.ts";

// Fewer and quicker elections. The simulator's `paper: true` turns these five off.

/** A board raises its term only after a majority has answered that it would get their votes (§9.6). */
function mustPreVote(): boolean {
  return true;
}

/**
 * A board that receives messages from a leader ignores vote requests, so that a removed or cut-off board cannot disturb
 * the others (§4.2.3). A leadership transfer is the exception (§3.10).
 */
function isLeaderProtected(sinceContactUs: DurationUs, electionTimeoutMinUs: DurationUs, transfer: boolean): boolean {
  return sinceContactUs < electionTimeoutMinUs && !transfer;
}

/** A leader steps down if it received no replies from a majority within an election timeout (§6.2). */
function mustLeaderResign(isQuorumActive: boolean): boolean {
  return !isQuorumActive;
}

/**
 * The first timeout after a leader's message is from the first sixth of the range. Pre-votes resolve most ties, so only the
 * attempts after a failed election need the whole range.
 */
function timeoutAfterContactMaxUs(minUs: DurationUs, maxUs: DurationUs): DurationUs {
  return minUs + Math.ceil((maxUs - minUs) / 6);
}

/** A follower need not wait for its timeout if a broker reports that the leader's process has ended. */
function mayActOnHint(): boolean {
  return true;
}

// Membership (§4)

/** The groups that must each agree by majority: the voters and, in a joint configuration, the old voters (§4.3). */
function quorumGroups(configuration: Configuration): readonly (readonly MemberId[])[] {
  return configuration.votersOutgoing.length === 0
    ? [configuration.voters]
    : [configuration.voters, configuration.votersOutgoing];
}

/** A change may start only when the previous one and an entry of this leader's own term are committed (§4.1). */
function mayChangeConfiguration(
  configurationIndex: LogIndex,
  commitIndex: LogIndex,
  termAtCommitIndex: Term | null,
  currentTerm: Term,
): boolean {
  return configurationIndex <= commitIndex && termAtCommitIndex === currentTerm;
}

/**
 * A learner may become a voter only when it lacks few entries or only recent ones, so that it does not delay commitment
 * (§4.2.1). While clients write, a board that is slower than the quorum never has all of them.
 */
function isCaughtUp(
  matchIndex: LogIndex,
  lastIndex: LogIndex,
  lagEntriesMax: number,
  lagUs: DurationUs = Number.POSITIVE_INFINITY,
  lagUsMax: DurationUs = 0,
): boolean {
  return matchIndex + lagEntriesMax >= lastIndex || lagUs <= lagUsMax;
}

/** A configuration is in force while its entry is in the log, committed or not. A truncation reverts it (§4.1). */
function isConfigurationRemoved(configurationIndex: LogIndex, truncatedFrom: LogIndex): boolean {
  return configurationIndex >= truncatedFrom;
}

// Snapshots (§5.1)

/** A log that has the snapshot's last entry is kept, since its later entries may be acknowledged (Figure 5.3, 6). */
function isLogKept(ownTermAtSnapshot: Term | null, snapshotTerm: Term): boolean {
  return ownTermAtSnapshot === snapshotTerm;
}

/**
 * Parts of a snapshot fit together only if they are of the same one: from the leader of one term, as of one index
 * (Figure 5.3).
 */
function isSameSnapshot(held: { leaderTerm: Term; index: LogIndex }, leaderTerm: Term, index: LogIndex): boolean {
  return held.leaderTerm === leaderTerm && held.index === index;
}

/**
 * A follower that restarts loses the parts that it held. The leader no longer has the state of that time, so it sends
 * its present state from the first part on (§5.1).
 */
function hasLostParts(heldParts: number, acknowledgedParts: number): boolean {
  return heldParts === 0 && acknowledgedParts > 0;
}

/**
 * A leader keeps the entries after a snapshot that it has sent, as long as the follower makes progress. While clients
 * write, the follower would otherwise need one snapshot after another (§5.1).
 */
function mustKeepEntries(isRecovering: boolean, isStalled: boolean): boolean {
  return isRecovering && !isStalled;
}

// Reads (§6.4)

/** A new leader knows the commit index only after it has committed an entry of its own term (§6.4, step 1). */
function mayServeReads(termAtCommitIndex: Term | null, currentTerm: Term): boolean {
  return termAtCommitIndex === currentTerm;
}

/** A read is linearizable only if a majority confirmed the leader after the read arrived (§6.4, step 3). */
function isReadConfirmed(readRound: number, confirmedRound: number): boolean {
  return confirmedRound >= readRound;
}

/** A read waits until the state machines have applied its read index (§6.4, step 4). */
function isReadApplied(readIndex: LogIndex, appliedIndex: LogIndex): boolean {
  return appliedIndex >= readIndex;
}

/**
 * When a leader's lease ends, on its own clock (§6.4.1). Followers that answered a round ignore other candidates for an
 * election timeout from its start, on their clocks. The leader's clock may run slow and the followers' fast, each by up
 * to `drift`, hence the factor (1 - drift) / (1 + drift).
 */
function leaseUntil(
  roundStartedAt: TimeUs,
  electionTimeoutMinUs: DurationUs,
  clockDriftMaxPpm: number,
  _answeredAt: TimeUs,
): TimeUs {
  return (
    roundStartedAt +
    Math.floor((electionTimeoutMinUs * (1_000_000 - clockDriftMaxPpm)) / (1_000_000 + clockDriftMaxPpm))
  );
}

// Asynchronous saves

/** After a truncation, a pending save makes only the entries before it durable, since the rest were removed. */
function savedIndexAfterTruncation(savedIndex: LogIndex, truncatedFrom: LogIndex): LogIndex {
  return Math.min(savedIndex, truncatedFrom - 1);
}

/** The rules of the extensions by name. They are part of `rules`. */
export const extensionRules = {
  mustPreVote,
  isLeaderProtected,
  mustLeaderResign,
  timeoutAfterContactMaxUs,
  mayActOnHint,
  quorumGroups,
  mayChangeConfiguration,
  isCaughtUp,
  isConfigurationRemoved,
  isLogKept,
  isSameSnapshot,
  hasLostParts,
  mustKeepEntries,
  mayServeReads,
  isReadConfirmed,
  isReadApplied,
  leaseUntil,
  savedIndexAfterTruncation,
} as const;
