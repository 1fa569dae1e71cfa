/**
 * The simulator's own quorum rules. It does not call `device/raft/rules.ts`, because it must judge correctly even if a
 * learner has changed a rule there.
 */

import type { Configuration, MemberId } from "../../device/raft/index.ts";

/** Whether a majority of the voters agrees and, in a joint configuration, also a majority of the outgoing voters. */
export function isQuorum({ voters, votersOutgoing }: Configuration, agrees: (voter: MemberId) => boolean): boolean {
  return isMajority(voters, agrees) && isMajority(votersOutgoing, agrees);
}

/** The greatest value that a quorum has reached. */
export function reachedByQuorum(configuration: Configuration, reachedBy: (voter: MemberId) => number): number {
  let greatest = 0;
  for (const member of [...configuration.voters, ...configuration.votersOutgoing]) {
    const value = reachedBy(member);
    if (value > greatest && isQuorum(configuration, (voter) => reachedBy(voter) >= value)) greatest = value;
  }
  return greatest;
}

/** Whether more than half of a group agrees. An empty group is no obstacle. */
function isMajority(group: readonly MemberId[], agrees: (voter: MemberId) => boolean): boolean {
  let agreeing = 0;
  for (const voter of group) if (agrees(voter)) agreeing += 1;
  return group.length === 0 || 2 * agreeing > group.length;
}
