/** The rules by which boards go, each a pure function, so that a mutant can replace one. */

/** The correct rules. */
export const removalRules = {
  /** A replica that is still catching up is no copy. */
  countedCopies(complete: readonly string[], _replicas: readonly string[]): readonly string[] {
    return complete;
  },

  /** A board outside Raft gets no metadata, and so cannot hand a partition over. It leaves when it has none. */
  mayLeaveRaft(replicasLeft: number): boolean {
    return replicasLeft === 0;
  },

  /** Damage in Raft's log does not affect the records beside it, which may be the only copy. */
  trustsInheritedRecords(onlyCopies: number): boolean {
    return onlyCopies > 0;
  },
};

/** The set of rules that an operator's commands use. */
export type RemovalRules = typeof removalRules;
