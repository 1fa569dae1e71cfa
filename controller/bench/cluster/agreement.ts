/** Whether boards follow one leader, according to their statuses. */

import type { BoardStatus } from "../../../device/transport/envelope.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";

/** The status of each board that answered. */
export type BoardStatuses = ReadonlyMap<string, BoardStatus>;

/** The status of the leader: of the boards that report to lead, the one with the latest term. `null`: none does. */
export function leaderOf(statuses: BoardStatuses): BoardStatus | null {
  // The only voter of a replaced cluster never steps down.
  const leaders = [...statuses.values()].filter(
    ({ role, replacedBy }) => role === "leader" && replacedBy === undefined,
  );
  return leaders.toSorted((one, other) => other.term - one.term)[0] ?? null;
}

/** The boards that an operator has removed from the members. */
export function removedBoards({ voters, learners, pinned = [] }: BoardStatus): readonly string[] {
  return pinned.filter((board) => ![...voters, ...learners].map(boardOf).includes(board));
}

/** Whether a board is the leader, or follows it in its term. */
export function isInAgreement(board: string, statuses: BoardStatuses): boolean {
  const leader = leaderOf(statuses);
  const status = statuses.get(board);
  if (leader === null || status === undefined || status.term !== leader.term) return false;
  return status === leader || (status.role === "follower" && status.leader === leader.member);
}

/** Whether all voters follow the leader, and have applied its log: all of it, or up to `index`. */
export function isAgreed(statuses: BoardStatuses, index?: number): boolean {
  const leader = leaderOf(statuses);
  if (leader === null) return false;
  return leader.voters.every((voter) => {
    const status = statuses.get(boardOf(voter));
    return (
      status?.member === voter &&
      isInAgreement(boardOf(voter), statuses) &&
      status.appliedIndex >= (index ?? leader.lastIndex)
    );
  });
}

/** Creates `isAgreed` for one wait. Other clients may keep writing, so only the log counts that each leader had at first. */
export function createAgreement(): (statuses: BoardStatuses) => boolean {
  let first: BoardStatus | null = null;
  return (statuses) => {
    const leader = leaderOf(statuses);
    if (leader?.term !== first?.term) first = leader;
    return isAgreed(statuses, first?.lastIndex);
  };
}

/** Describes the boards' statuses, and lists voters that do not answer. */
export function describe(statuses: BoardStatuses): string {
  if (statuses.size === 0) return "no board answers";
  const reports = [...statuses.values()];
  const voters = new Set(reports.flatMap((report) => report.voters.map(boardOf)));
  return [
    ...reports.map(
      ({ member, role, term, leader, appliedIndex, lastIndex }) =>
        `${member} ${role} term ${term} leader ${leader ?? "none"} applied ${appliedIndex} of ${lastIndex}`,
    ),
    ...[...voters].filter((board) => !statuses.has(board)).map((board) => `${board} does not answer`),
  ].join("; ");
}
