// fails: fetches-count, hint: not-yet
export function heldByFollower(from: number, termBefore: number, log: number[]): number {
  return from === 1 || log[from - 2] === termBefore ? from : 0;
}

export function heldByLeader(flushed: number, length: number): number {
  return flushed;
}

export function mayCommit(entryTerm: number, currentTerm: number): boolean {
  return entryTerm === currentTerm;
}
