/**
 * Whether a message makes a node join the sender's term, as a follower.
 */
export function isLaterTerm(
  messageTerm: number,
  currentTerm: number,
): boolean {
  return messageTerm > currentTerm;
}

/**
 * Whether a node refuses a message, because its sender's term is over.
 */
export function isEarlierTerm(
  messageTerm: number,
  currentTerm: number,
): boolean {
  return messageTerm < currentTerm;
}

/**
 * Whether a follower removes an entry, and all after it, when the
 * leader sends one of `entryTerm` for the same place.
 */
export function isConflict(
  ownTerm: number,
  entryTerm: number,
): boolean {
  return ownTerm !== entryTerm;
}

/**
 * Whether a follower may append an entry of the leader. `ownTerm` is
 * the term of the entry before it in the follower's log, `null` if
 * there is none, and `leaderTerm` the one in the leader's log.
 */
export function isConsistent(
  ownTerm: number | null,
  leaderTerm: number,
): boolean {
  return ownTerm === leaderTerm;
}
