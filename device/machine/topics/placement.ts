/** Chooses or checks the boards of partitions. */

import type { Assignment, TopicsRefusal } from "./command.ts";
import type { TopicSettings } from "./settings.ts";
import { type Board, type Partition, topicsLimits } from "./state.ts";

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
  const members = boards.filter((board) => !board.isRemoved);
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
  const live = boards.filter((board) => !board.isFenced);
  const fenced = boards.filter((board) => board.isFenced && !board.isRemoved);
  return Array.from({ length: count }, (_, partition) => {
    const start = (first + partition) % live.length;
    return [...live.slice(start), ...live.slice(0, start), ...fenced].slice(0, replicas).map((board) => board.number);
  });
}

/**
 * Gives the replicas of removed boards to live boards that have none; `turn` spreads the choice. A partition without a
 * leader keeps them unless it allows unclean elections, since a removed board may have the only copy.
 */
export function withoutRemoved(
  partition: Partition,
  settings: TopicSettings,
  boards: readonly Board[],
  turn: number,
): Partition {
  const gone = partition.replicas.find((number) => boards[number - 1]?.isRemoved);
  if (gone === undefined || (partition.leader === null && !settings.uncleanElections)) return partition;
  const free = boards.filter((board) => !board.isFenced && !partition.replicas.includes(board.number));
  const substitute = free[turn % free.length];
  if (substitute === undefined) return partition;
  const next = {
    ...partition,
    replicas: [...partition.replicas.filter((number) => number !== gone), substitute.number],
    elr: partition.elr.filter((number) => number !== gone),
    lastLeader: partition.lastLeader === gone ? null : partition.lastLeader,
    partitionEpoch: partition.partitionEpoch + 1,
  };
  return withoutRemoved(next, settings, boards, turn);
}
