// fails: fetches-count, hint: diverging
export function heldByFollower(from: number, termBefore: number, log: number[]): number {
  if (from - 1 > log.length) return log.length;
  return log[from - 2] === termBefore ? from - 1 : 0;
}

export function heldByLeader(flushed: number, length: number): number {
  return flushed;
}

export function mayCommit(entryTerm: number, currentTerm: number): boolean {
  return entryTerm === currentTerm;
}
