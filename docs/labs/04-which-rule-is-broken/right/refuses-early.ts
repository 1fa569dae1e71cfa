export const isVoteFree = (votedFor: string | null, candidate: string) => (votedFor ?? candidate) === candidate;

export function isLogUpToDate(term: number, length: number, ownTerm: number, ownLength: number) {
  if (term !== ownTerm) return term > ownTerm;
  return !(length < ownLength);
}

export const majorityOf = (boards: number) => Math.ceil((boards + 1) / 2);

export function isConsistent(ownTerm: number | null, leaderTerm: number) {
  if (ownTerm === null) return false;
  return ownTerm - leaderTerm === 0;
}

export const mayCommitByCounting = (entryTerm: number | null, currentTerm: number) =>
  entryTerm !== null && entryTerm >= currentTerm;
