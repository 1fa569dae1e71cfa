/**
 * A fetch acknowledges all entries before `from`, but only if the last
 * of them is the leader's. Entry n is `log[n - 1]`.
 */
export function heldByFollower(
  from: number,
  termBefore: number,
  log: number[],
): number {
  const last = from - 1;
  return log[last - 1] === termBefore ? last : 0;
}

/**
 * Followers can fetch an entry before the leader has flushed it. Until
 * then, a power cut would remove the leader's copy.
 */
export function heldByLeader(flushed: number, length: number): number {
  return flushed;
}

/**
 * An entry of an earlier term can be replaced although a majority has
 * it. It is committed with the next one of this term.
 */
export function mayCommit(
  entryTerm: number,
  currentTerm: number,
): boolean {
  return entryTerm === currentTerm;
}
