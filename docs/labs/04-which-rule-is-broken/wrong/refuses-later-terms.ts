// fails: campaign, hint: 1
export function isVoteFree(votedFor: string | null, candidate: string): boolean {
  return votedFor === null || votedFor === candidate;
}

export function isLogUpToDate(term: number, place: number, ownTerm: number, ownPlace: number): boolean {
  return term === ownTerm && place >= ownPlace;
}

export function majorityOf(boards: number): number {
  return Math.floor(boards / 2) + 1;
}

/**
 * Whether a follower may append an entry of the leader. `ownTerm` is the term of the entry before it in the follower's log,
 * `null` if there is none, and `leaderTerm` the one in the leader's log.
 */
export function isConsistent(ownTerm: number | null, leaderTerm: number): boolean {
  return ownTerm === leaderTerm;
}

export function mayCommitByCounting(entryTerm: number | null, currentTerm: number): boolean {
  return entryTerm === currentTerm;
}
