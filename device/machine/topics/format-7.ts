/** The effect of a removal before format 8. Stored logs must arrive at the same state. */

import type { TopicSettings } from "./settings.ts";
import type { Board, Partition } from "./state.ts";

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
