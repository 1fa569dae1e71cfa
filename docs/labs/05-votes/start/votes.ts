/**
 * Whether a node may vote for `candidate`. `votedFor` is the node that
 * has its vote in this term, or `null`.
 */
export function isVoteFree(
  votedFor: string | null,
  candidate: string,
): boolean {
  return true;
}

/**
 * Whether a candidate's log is up to date, compared with a voter's own:
 * the terms of their last entries, and their lengths.
 */
export function isLogUpToDate(
  term: number,
  length: number,
  ownTerm: number,
  ownLength: number,
): boolean {
  return true;
}

/** How many votes a candidate needs if there are so many nodes. */
export function majorityOf(nodes: number): number {
  return 1;
}
