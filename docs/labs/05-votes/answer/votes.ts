/**
 * One vote in each term. The same candidate may ask again, because the
 * answer can be lost.
 */
export function isVoteFree(
  votedFor: string | null,
  candidate: string,
): boolean {
  return votedFor === null || votedFor === candidate;
}

/** The later term wins. Only in the same term, the longer log wins. */
export function isLogUpToDate(
  term: number,
  length: number,
  ownTerm: number,
  ownLength: number,
): boolean {
  return term > ownTerm || (term === ownTerm && length >= ownLength);
}

/** More than half, so that any two majorities share a node. */
export function majorityOf(nodes: number): number {
  return Math.floor(nodes / 2) + 1;
}
