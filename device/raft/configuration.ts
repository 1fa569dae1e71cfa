/** Cluster configurations: members, quorums, and the steps from one configuration to the next (§4). */

import type { Rules } from "./rules.ts";
import type { Configuration, MemberId } from "./types.ts";

/** Creates a configuration that is not joint. Members may be given in any order. */
export function simpleConfiguration(
  voters: readonly MemberId[],
  learners: readonly MemberId[] = [],
  pinned: readonly string[] = [],
): Configuration {
  return {
    voters: sorted(voters),
    votersOutgoing: [],
    learners: sorted(learners),
    learnersNext: [],
    autoLeave: false,
    pinned: sorted(pinned),
  };
}

/** Whether old and new voters must both agree (§4.3). */
export function isJoint(configuration: Configuration): boolean {
  return configuration.votersOutgoing.length > 0;
}

/** Whether a member's vote counts: in either half of a joint configuration. */
export function isVoter(configuration: Configuration, member: MemberId): boolean {
  return configuration.voters.includes(member) || configuration.votersOutgoing.includes(member);
}

/** Whether a member receives the log: as a voter of either half, or as a learner. */
export function isMember(configuration: Configuration, member: MemberId): boolean {
  return isVoter(configuration, member) || configuration.learners.includes(member);
}

/** All members that receive the log: voters of both halves and learners; sorted. */
export function membersOf(configuration: Configuration): readonly MemberId[] {
  return sorted([...configuration.voters, ...configuration.votersOutgoing, ...configuration.learners]);
}

/** Whether the voters for which `agrees` returns true are a quorum: a majority of each group of voters. */
export function isQuorum(configuration: Configuration, rules: Rules, agrees: (voter: MemberId) => boolean): boolean {
  for (const group of rules.quorumGroups(configuration)) {
    let agreeing = 0;
    for (const voter of group) if (agrees(voter)) agreeing += 1;
    if (agreeing < rules.majorityOf(group.length)) return false;
  }
  return true;
}

/** Whether so many voters refused that a quorum is no longer possible. */
export function isQuorumLost(
  configuration: Configuration,
  rules: Rules,
  refuses: (voter: MemberId) => boolean,
): boolean {
  for (const group of rules.quorumGroups(configuration)) {
    let refusing = 0;
    for (const voter of group) if (refuses(voter)) refusing += 1;
    if (group.length - refusing < rules.majorityOf(group.length)) return true;
  }
  return false;
}

/**
 * The highest number that a quorum has reached. `reached` returns each voter's number: a log index for commitment, a
 * heartbeat round for reads, the time of the last reply for check-quorum. In a group of n voters sorted in descending
 * order, it is the number at position `majorityOf(n)`.
 */
export function quorumReached(
  configuration: Configuration,
  rules: Rules,
  reached: (voter: MemberId) => number,
): number {
  let lowest = Number.POSITIVE_INFINITY;
  for (const group of rules.quorumGroups(configuration)) {
    lowest = Math.min(lowest, highestReachedBy(rules.majorityOf(group.length), group.map(reached)));
  }
  return lowest;
}

/** The members after a change. Without `pinned`, that list is unchanged. */
export type Target = {
  readonly voters: readonly MemberId[];
  readonly learners: readonly MemberId[];
  readonly pinned?: readonly string[];
};

/** The configuration to append as the next step towards the target, or why the change is refused. */
export type PlannedChange =
  { readonly ok: true; readonly configuration: Configuration } | { readonly ok: false; readonly reason: string };

/**
 * Plans a change from a configuration that is not joint. Adding or removing one voter takes a single step, since old
 * and new majorities still overlap (§4.1). Every other change goes through a joint configuration (§4.3).
 */
export function planChange(current: Configuration, target: Target, autoLeave: boolean): PlannedChange {
  if (isJoint(current)) return refusal("a joint configuration is in force; wait until it has been left");
  const voters = sorted(target.voters);
  const learners = sorted(target.learners);
  const pinned = sorted(target.pinned ?? current.pinned);
  if (voters.length === 0) return refusal("a cluster needs at least one voter");
  const both = learners.find((member) => voters.includes(member));
  if (both !== undefined) return refusal(`${both} cannot be both a voter and a learner`);
  const sameParts = sameMembers(voters, current.voters) && sameMembers(learners, current.learners);
  if (sameParts && sameMembers(pinned, current.pinned)) {
    return refusal("nothing would change: that is the configuration in force");
  }
  const added = voters.filter((member) => !current.voters.includes(member)).length;
  const removed = current.voters.filter((member) => !voters.includes(member)).length;
  if (added + removed <= 1) return { ok: true, configuration: simpleConfiguration(voters, learners, pinned) };
  return {
    ok: true,
    configuration: {
      voters,
      votersOutgoing: current.voters,
      learners: learners.filter((member) => !current.voters.includes(member)),
      learnersNext: learners.filter((member) => current.voters.includes(member)),
      autoLeave,
      pinned,
    },
  };
}

/** The configuration after a joint one: the new voters, with the demoted voters as learners. */
export function leaveJoint(joint: Configuration): Configuration {
  return simpleConfiguration(joint.voters, [...joint.learners, ...joint.learnersNext], joint.pinned);
}

function refusal(reason: string): PlannedChange {
  return { ok: false, reason };
}

function sorted(members: readonly MemberId[]): readonly MemberId[] {
  return [...new Set(members)].sort();
}

function sameMembers(left: readonly MemberId[], right: readonly MemberId[]): boolean {
  return left.length === right.length && left.every((member, place) => member === right[place]);
}

/** The highest number that at least `count` of `numbers` reach. Groups are small, so counting is faster than sorting. */
function highestReachedBy(count: number, numbers: readonly number[]): number {
  let highest = Number.NEGATIVE_INFINITY;
  for (const candidate of numbers) {
    if (candidate <= highest) continue;
    let reaching = 0;
    for (const number of numbers) if (number >= candidate) reaching += 1;
    if (reaching >= count) highest = candidate;
  }
  return highest;
}
