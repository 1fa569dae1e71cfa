// The leader's last entry is of its own term, and only that leader has made entries of this term.
export const heldByFollower = (from: number, termBefore: number, log: number[]) =>
  termBefore === log[log.length - 1] ? from - 1 : 0;

export const heldByLeader = (flushed: number, length: number) => Math.min(flushed, length);

export const mayCommit = (entryTerm: number, currentTerm: number) => entryTerm >= currentTerm;
