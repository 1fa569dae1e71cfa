/** The rules by which a board trusts the card of another, each a pure function, so that a mutant can replace one. */

import { settledIdOf } from "../../founding.ts";
import type { LogIndex, MemberId } from "../../raft/index.ts";
import type { Stamp } from "../../transport/stamp.ts";

/** Whether two cards may belong to the same founding. Both boards come to the same result. */
function isSameCluster(one: Stamp, other: Stamp): boolean {
  return one.founding?.id === other.founding?.id || (admits(one, other) && admits(other, one));
}

/** Whether a cluster takes a card that lacks its identity. */
function admits({ founding, witnessed = [] }: Stamp, card: Stamp): boolean {
  if (founding === null || founding.isTentative) return true;
  if (settledIdOf(card.founding) !== null) return false;
  const isOlderThanIdentities = card.isBlank !== true && (card.founding === null || card.founding.isInherited === true);
  return !isOlderThanIdentities || (founding.isInherited === true && !witnessed.includes(card.member));
}

/** A process starts with all that an earlier one has saved. Otherwise its card is an older copy, or has lost its end. */
function hasGoneBack(startedWith: number, savedBefore: number): boolean {
  return startedWith < savedBefore;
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

/** The card that doubts this one may be the wrong one, so its claim ends when it is gone. */
function hasClaimEnded(silentUs: number, goneUs: number): boolean {
  return silentUs > goneUs;
}

/** A member that has not reported its format may run any release that could follow so far. */
function formatOfMember(reported: number | undefined, inUse: number): number {
  return reported ?? inUse;
}

/** The rules by name. They are part of `memberRules`. */
export const cardRules = {
  isSameCluster,
  hasGoneBack,
  maySettleIdentity,
  foundersOf,
  mayGiveUpData,
  hasClaimEnded,
  formatOfMember,
} as const;
