// fails: fetches-count, hint: never
export function heldByFollower(from: number, termBefore: number, log: number[]): number {
  return log[from - 2] === termBefore ? from - 2 : 0;
}

export function heldByLeader(flushed: number, length: number): number {
  return flushed;
}

export function mayCommit(entryTerm: number, currentTerm: number): boolean {
  return entryTerm === currentTerm;
}
