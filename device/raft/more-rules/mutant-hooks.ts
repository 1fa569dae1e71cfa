/**
 * Functions that exist only so that a mutant can replace them. Each marks a place where an implementation can go wrong.
 * Except for the assertion `mayOverwrite`, they return a constant or their first argument.
 */

import type { Configuration, LogIndex } from "../types.ts";

// Leadership

/** A board restarts as a follower, even if it led this term: it may have lost entries that it had sent (§3.3). */
function leadsAfterRestart(_hasVotedForItself: boolean): boolean {
  return false;
}

/** The replies of a follower count for check-quorum even during its snapshot transfer, which may take long (§6.2). */
function countsAsActive(_isGettingSnapshot: boolean): boolean {
  return true;
}

// The log

/**
 * A follower acknowledges only the entries that it compared with the leader's log. Later ones may be from another
 * leader (Figure 2, AppendEntries, "success").
 */
function acknowledgedIndex(verifiedIndex: LogIndex, _lastIndex: LogIndex): LogIndex {
  return verifiedIndex;
}

/** A completed save makes only the entries that it contained durable (Figure 2, "persistent state"). */
function durableIndexAfterSave(savedIndex: LogIndex, _lastIndex: LogIndex): LogIndex {
  return savedIndex;
}

/** A leader counts itself only for entries on its disk, which it writes in parallel with its followers (§10.2.1). */
function leaderMatchIndex(durableIndex: LogIndex, _lastIndex: LogIndex): LogIndex {
  return durableIndex;
}

/**
 * Committed entries are never overwritten (§3.6.3). If a leader tries to, another rule was violated before, and the
 * board stops. Runs with a mutant turn this assertion off, to show what clients would observe.
 */
function mayOverwrite(index: LogIndex, commitIndex: LogIndex): boolean {
  return index > commitIndex;
}

// Snapshots

/** A snapshot contains the configuration in force at its last entry (§5.1). */
function snapshotConfiguration(
  atSnapshot: Configuration,
  _initial: Configuration,
  _latest: Configuration,
): Configuration {
  return atSnapshot;
}

/** A snapshot includes its last entry, so the state machines continue with the next one (§5.1). */
function appliedIndexAfterSnapshot(snapshotIndex: LogIndex): LogIndex {
  return snapshotIndex;
}

// Reads and leases

/** A heartbeat reply confirms the round that it answers, not a round that started since (§6.4, step 3). */
function confirmedRound(answeredRound: number, _latestRound: number): number {
  return answeredRound;
}

/** A leader answers a read without a round only while it holds a lease: there may be a newer leader (§6.4, §6.4.1). */
function mayAnswerAlone(holdsLease: boolean): boolean {
  return holdsLease;
}

/**
 * A board that restarts may have answered a leader just before. With lease reads the leader relies on that, so the
 * board ignores vote requests for one more election timeout (§6.4.1).
 */
function isLeaderProtectedAtStart(leaseReads: boolean): boolean {
  return leaseReads;
}

/** A leader that asked a successor to campaign has no lease, since the successor may win immediately (§6.4.1). */
function isLeaseForfeited(hasAskedSuccessor: boolean): boolean {
  return hasAskedSuccessor;
}

/** A forfeited lease does not return when the transfer is abandoned: the request to campaign may still arrive (§6.4.1). */
function mayResumeLease(_isTransferOver: boolean): boolean {
  return false;
}

// Pull

/** A fetch acknowledges the log before it only if the leader has the same entry there. A diverging one does not. */
function isAcknowledgement(isConsistent: boolean): boolean {
  return isConsistent;
}

/** A follower whose log diverges commits nothing: its entries up to the leader's commit index may be the wrong ones. */
function commitIndexAfterDivergence(commitIndex: LogIndex, _leaderCommit: LogIndex, _lastIndex: LogIndex): LogIndex {
  return commitIndex;
}

/** The hooks by name. They are part of `rules`. */
export const mutantHooks = {
  leadsAfterRestart,
  countsAsActive,
  acknowledgedIndex,
  durableIndexAfterSave,
  leaderMatchIndex,
  mayOverwrite,
  snapshotConfiguration,
  appliedIndexAfterSnapshot,
  confirmedRound,
  mayAnswerAlone,
  isLeaderProtectedAtStart,
  isLeaseForfeited,
  mayResumeLease,
  isAcknowledgement,
  commitIndexAfterDivergence,
} as const;
