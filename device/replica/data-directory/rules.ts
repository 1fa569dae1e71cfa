/** The rules by which a board trusts the data directory of another, each a pure function, so that a mutant can replace one. */

import { type ClusterIdentity, rootsOf, settledIdOf } from "../../cluster-identity.ts";
import type { LogIndex, MemberId } from "../../raft/index.ts";
import type { Stamp } from "../../transport/stamp.ts";

/** Whether two data directories may belong to the same cluster. Both boards come to the same result. */
function isSameCluster(one: Stamp, other: Stamp): boolean {
  return one.founding?.id === other.founding?.id || (admits(one, other) && admits(other, one));
}

/** Whether a cluster takes a data directory that lacks its identity. */
function admits({ founding, witnessed = [] }: Stamp, directory: Stamp): boolean {
  if (founding === null || founding.isTentative) return true;
  if (settledIdOf(directory.founding) !== null) return false;
  if (!isOlderThanIdentities(directory.founding, directory.isBlank === true)) return true;
  return founding.isInherited === true && !witnessed.includes(directory.member);
}

/** Whether a data directory has entries of a cluster that began without an identity. */
export function isOlderThanIdentities(founding: ClusterIdentity | null, isBlank: boolean): boolean {
  return !isBlank && (founding === null || founding.isInherited === true);
}

/**
 * Whether one cluster is the successor of another. An unknown root may be any cluster. Restores with a common root are
 * ordered by their first indexes, so exactly one of two gives way, and the one that stays has the higher fencing tokens.
 */
function replaces({ id, lineage }: ClusterIdentity, former: ClusterIdentity | null): boolean {
  if (lineage === undefined || id === former?.id) return false;
  if (former === null) return lineage.roots === null;
  const { roots } = lineage;
  const formerRoots = rootsOf(former);
  const isRelated =
    roots === null || formerRoots === null || [former.id, ...formerRoots].some((root) => roots.includes(root));
  const formerIndex = former.lineage?.index ?? 0;
  return isRelated && (lineage.index === formerIndex ? id > former.id : lineage.index > formerIndex);
}

/** A disk of a restore may be a stray one. Only a running quorum ends a cluster, and a single disk never ends a healthy one. */
function yieldsTo(claim: Stamp["claim"], isHealthy: boolean): boolean {
  return claim === "quorum" || (claim === "alone" && !isHealthy);
}

/** One member that has seen the successor stops the others. A copy of its disk or a former member's may have been anywhere. */
function takesReportedSuccessor(isMember: boolean, isOlderCopy: boolean): boolean {
  return isMember && !isOlderCopy;
}

/** A board that stopped serving before the reason is durable would serve again after a power cut. */
function exclusionInEffect<Reason>(durable: Reason, _latest: Reason): Reason {
  return durable;
}

/** A board among a majority of strangers has the wrong data directory, unless its cluster has replaced theirs. */
function isOutnumbered(strangers: number, replacedStrangers: number, boards: number): boolean {
  return 2 * (strangers - replacedStrangers) > boards;
}

/** A process starts with all that an earlier one has saved. Otherwise its data directory is an older copy, or has lost its end. */
function hasGoneBack(startedWith: number, savedBefore: number): boolean {
  return startedWith < savedBefore;
}

/** A leader gives its cluster an identity, even if the data is from a release that had none. */
function needsIdentity(founding: ClusterIdentity | null): boolean {
  return settledIdOf(founding) === null;
}

/** Every later leader has a committed entry, and so the identity that was sent with it. */
function maySettleIdentity(sentWithIndex: LogIndex, commitIndex: LogIndex): boolean {
  return commitIndex >= sentWithIndex;
}

/** An edit of `board.yaml` must not change the majority. */
function foundersOf(stored: readonly MemberId[] | undefined, listed: readonly MemberId[]): readonly MemberId[] {
  return stored ?? listed;
}

/** Any other answer shows only that one more board is running. */
function mayGiveUpData(hasMajorityCommitted: boolean): boolean {
  return hasMajorityCommitted;
}

/** The data directory that doubts this one may be the wrong one, so its claim ends when it is gone. */
function hasClaimEnded(silentUs: number, goneUs: number): boolean {
  return silentUs > goneUs;
}

/** The rules by name. They are part of `memberRules`. */
export const directoryRules = {
  isSameCluster,
  replaces,
  yieldsTo,
  takesReportedSuccessor,
  exclusionInEffect,
  isOutnumbered,
  hasGoneBack,
  needsIdentity,
  maySettleIdentity,
  foundersOf,
  mayGiveUpData,
  hasClaimEnded,
} as const;
