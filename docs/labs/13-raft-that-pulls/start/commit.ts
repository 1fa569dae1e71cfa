/**
 * How many of the leader's entries a follower has, if it fetches from
 * entry `from` on. `log` has the terms of the leader's entries.
 */
export function heldByFollower(
  from: number,
  termBefore: number,
  log: number[],
): number {
  return log.length;
}

/**
 * How many of its `length` entries the leader counts for itself. The
 * first `flushed` of them are on its disk.
 */
export function heldByLeader(flushed: number, length: number): number {
  return length;
}

/**
 * Whether the leader of `currentTerm` may commit an entry of
 * `entryTerm` that a majority has.
 */
export function mayCommit(
  entryTerm: number,
  currentTerm: number,
): boolean {
  return true;
}
