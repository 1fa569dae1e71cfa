/** The rules of the machine `groups`, each a pure function, so that a mutant can replace one. */

/** The correct rules. */
export const groupsRules = {
  /** Only the latest coordinator may write. A deposed one's command can arrive after its successor's, and undo it. */
  acceptsEpoch(epoch: number, current: number): boolean {
    return epoch === current;
  },

  /** Only a member of the current generation may commit: the partitions of any other may have a new owner. */
  acceptsCommit(isMember: boolean, generation: number, current: number): boolean {
    return isMember && generation === current;
  },
};

/** The set of rules that the machine uses. */
export type GroupsRules = typeof groupsRules;
