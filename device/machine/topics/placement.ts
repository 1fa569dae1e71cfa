/** Chooses or checks the boards of new partitions. */

import type { Assignment, TopicsRefusal } from "./command.ts";
import { type Board, isStaying, topicsLimits } from "./state.ts";

/** The new partitions of a command. `first` counts the cluster's partitions before them. */
export type Wanted = {
  readonly first: number;
  readonly count: number;
  readonly replicas: number;
  readonly assignment: Assignment | undefined;
};

/** Returns why the partitions cannot be placed, or `null`. */
export function whyNotPlaced(
  { first, count, replicas, assignment }: Wanted,
  boards: readonly Board[],
): TopicsRefusal | null {
  if (first + count > topicsLimits.partitions) {
    const message = `A cluster may have ${topicsLimits.partitions} partitions, and this one has ${first}. Ask for fewer, or delete a topic.`;
    return { refused: "invalidPartitions", message };
  }
  const members = boards.filter(isStaying);
  const replicasMax = members.every((board) => board.isFenced) ? 0 : Math.min(members.length, topicsLimits.replicas);
  if (replicas < 1 || replicas > replicasMax) {
    const message =
      replicasMax === 0
        ? "No board is available yet. Try again."
        : `The replication factor must be from 1 to ${replicasMax} in this cluster.`;
    return { refused: "invalidReplicas", message };
  }
  const isValid = (numbers: readonly number[]): boolean => {
    const named = members.filter((board) => numbers.includes(board.number));
    return numbers.length === replicas && named.length === replicas && named.some((board) => !board.isFenced);
  };
  if (assignment === undefined || (assignment.length === count && assignment.every(isValid))) return null;
  const message = `The assignment must name ${replicas} different boards, one of them available, for each of ${count} new partitions.`;
  return { refused: "invalidAssignment", message };
}

/** The replicas of each new partition. Leaders rotate over the live boards; fenced boards only fill the remaining places. */
export function place({ first, count, replicas, assignment }: Wanted, boards: readonly Board[]): Assignment {
  if (assignment !== undefined) return assignment;
  const live = boards.filter((board) => !board.isFenced && isStaying(board));
  const fenced = boards.filter((board) => board.isFenced && isStaying(board));
  return Array.from({ length: count }, (_, partition) => {
    const start = (first + partition) % live.length;
    return [...live.slice(start), ...live.slice(0, start), ...fenced].slice(0, replicas).map((board) => board.number);
  });
}
