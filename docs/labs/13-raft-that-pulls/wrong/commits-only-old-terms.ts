// fails: old-terms, hint: never
export function heldByFollower(from: number, termBefore: number, log: number[]): number {
  const last = from - 1;
  return log[last - 1] === termBefore ? last : 0;
}

export function heldByLeader(flushed: number, length: number): number {
  return flushed;
}

export function mayCommit(entryTerm: number, currentTerm: number): boolean {
  return entryTerm < currentTerm;
}
