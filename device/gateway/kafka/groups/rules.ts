/** The rules of the groups' coordinator, each a small function, so that a mutant can replace one. */

/** The correct rules. The machine's `groupsRules` fence commits. */
export const coordinatorRules = {
  /** Each rebalance has a new generation, which fences the commits for the previous assignment. */
  nextGeneration(generation: number): number {
    return generation + 1;
  },

  /** Members learn of a generation or an assignment only when it is in the log. A successor could otherwise repeat it. */
  waitsForLog(unloggedChanges: number): boolean {
    return unloggedChanges > 0;
  },

  /** Offsets are read only after a majority has confirmed the coordinator: a successor may have stored later ones. */
  asksBeforeReading(): boolean {
    return true;
  },
};

/** The set of rules that a coordinator uses. */
export type CoordinatorRules = typeof coordinatorRules;
