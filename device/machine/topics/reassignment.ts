/**
 * How replicas move, for a removal as for growth: the controller adds the new ones, the partition's leader waits until they are
 * in sync, and only its request drops the old ones. See decision 0056.
 */

import { hasSameItems } from "../../lists.ts";
import type { TopicSettings } from "./settings.ts";
import { type Board, type BoardNumber, isStaying, originalReplicas, type Partition, targetReplicas } from "./state.ts";

/** Starts, amends or cancels the reassignment that these boards call for. Drops no replica. `turn` spreads the choice. */
export function reassign(partition: Partition, factor: number, boards: readonly Board[], turn: number): Partition {
  const { reassignment: _, ...settled } = partition;
  const target = chooseTarget(partition, factor, boards, turn);
  if (hasSameItems(target, targetReplicas(partition))) return partition;
  const original = originalReplicas(partition);
  const replicas = [...new Set([...partition.replicas, ...target])];
  const adding = replicas.filter((board) => !original.includes(board));
  const removing = replicas.filter((board) => !target.includes(board));
  const next = { ...settled, replicas, partitionEpoch: partition.partitionEpoch + 1 };
  return adding.length + removing.length === 0 ? next : { ...next, reassignment: { adding, removing } };
}

/**
 * Whether the old replicas may be dropped: all new ones are in sync, as are the others that run, and together they are enough
 * to accept writes.
 */
export function mayCompleteReassignment(
  partition: Partition,
  { minIsr }: TopicSettings,
  isLive: (board: BoardNumber) => boolean,
): boolean {
  const target = targetReplicas(partition);
  const behind = target.filter((board) => !partition.isr.includes(board));
  if (behind.some((board) => isLive(board) || partition.reassignment?.adding.includes(board))) return false;
  return target.length > 0 && target.length - behind.length >= Math.min(minIsr, target.length);
}

/** Drops the old replicas from `replicas`. The caller updates the ISR. */
export function completeReassignment(partition: Partition, isLive: (board: BoardNumber) => boolean): Partition {
  const { reassignment, ...settled } = partition;
  // A running board may delete its replica and get it again. Its earlier fetches must not count then.
  const leaderEpoch = partition.leaderEpoch + (reassignment?.removing.some(isLive) ? 1 : 0);
  return { ...settled, replicas: targetReplicas(partition), leaderEpoch };
}

/** Whether a replica is still being copied from one that may return. An unclean election must not choose it. */
export function isPartialCopy(partition: Partition, board: BoardNumber, boards: readonly Board[]): boolean {
  const { reassignment, isr, elr, lastLeader } = partition;
  if (!reassignment?.adding.includes(board) || [...isr, ...elr, lastLeader].includes(board)) return false;
  return originalReplicas(partition).some((number) => !boards[number - 1]?.isRemoved);
}

function chooseTarget(
  partition: Partition,
  factor: number,
  boards: readonly Board[],
  turn: number,
): readonly BoardNumber[] {
  const staying = boards.filter(isStaying);
  const original = originalReplicas(partition);
  const kept = original.filter((replica) => staying.some(({ number }) => number === replica));
  // A board that has never registered may lack the event log's port.
  const others = staying.filter(({ number, epoch }) => epoch > 0 && !kept.includes(number));
  const candidates = (isFenced: boolean): readonly BoardNumber[] => {
    const numbers = others.filter((board) => board.isFenced === isFenced).map(({ number }) => number);
    const begun = partition.replicas.filter((number) => numbers.includes(number));
    const free = numbers.filter((number) => !begun.includes(number));
    const start = free.length === 0 ? 0 : turn % free.length;
    return [...begun, ...free.slice(start), ...free.slice(0, start)];
  };
  // Rather than leave without a successor, a replica waits for a board that is down.
  const live = [...kept, ...candidates(false)].slice(0, factor);
  return [...live, ...candidates(true)].slice(0, Math.max(live.length, original.length));
}
