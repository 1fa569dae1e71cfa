// fails: fetches-count, hint: diverging
export function heldByFollower(from: number, termBefore: number, log: number[]): number {
  return from - 1;
}

export function heldByLeader(flushed: number, length: number): number {
  return flushed;
}

export function mayCommit(entryTerm: number, currentTerm: number): boolean {
  return entryTerm === currentTerm;
}
