/** How a partition's ISR, ELR and leader change: pure functions from a partition to the next. */

import type { ElectionKind } from "./command.ts";
import type { TopicsRules } from "./rules.ts";
import type { TopicSettings } from "./settings.ts";
import { type BoardNumber, minIsrOf, originalReplicas, type Partition, targetReplicas } from "./state.ts";

/** What a board may have lost of a replica: nothing, the end of its log, or all of it. */
export type Loss = "nothing" | "tail" | "disk";

/** A new partition. Its log is empty, so all replicas are complete. At least one must be live. */
export function newPartition(
  replicas: readonly BoardNumber[],
  settings: TopicSettings,
  isLive: (board: BoardNumber) => boolean,
): Partition {
  const isr = replicas.filter(isLive);
  const leader = isr[0] ?? null;
  return withIsr(
    { replicas, leader, leaderEpoch: 0, partitionEpoch: 0, isr: replicas, elr: [], lastLeader: leader },
    isr,
    settings,
  );
}

/** Replaces the ISR. Below its minimum the high watermark stands still, so the replicas that leave stay eligible. */
export function withIsr(
  partition: Partition,
  members: readonly BoardNumber[],
  settings: TopicSettings,
  holdsElr = false,
): Partition {
  const { replicas } = partition;
  const isr = replicas.filter((board) => members.includes(board));
  const hasElr = settings.eligibleLeaders && (holdsElr || isr.length < minIsrOf(settings, partition));
  const complete = hasElr ? [...partition.isr, ...partition.elr] : [];
  const elr = replicas.filter((board) => complete.includes(board) && !isr.includes(board));
  return { ...partition, isr, elr, partitionEpoch: partition.partitionEpoch + 1 };
}

/**
 * Takes a board that was fenced or has restarted out of the ISR, and out of the ELR if it has lost records.
 *
 * With `holdsElr` it stays eligible until the leader's next request, before which the high watermark does not pass it. When all
 * boards lose power, no leader sends one. So any two replicas that return can compare their logs, and need not wait for the third.
 */
export function without(
  partition: Partition,
  board: BoardNumber,
  loss: Loss,
  settings: TopicSettings,
  holdsElr = false,
): Partition {
  if (!partition.replicas.includes(board)) return partition;
  const others = (boards: readonly BoardNumber[]): BoardNumber[] => boards.filter((other) => other !== board);
  const comparesLogs = settings.flushFirst && !settings.uncleanElections && minIsrOf(settings, partition) > 1;
  let next = withIsr(partition, others(partition.isr), settings, holdsElr && comparesLogs);
  if (next.leader === board) next = { ...next, leader: null, leaderEpoch: next.leaderEpoch + 1 };
  if (loss !== "nothing") next = { ...next, elr: others(next.elr) };
  const isReplicated = originalReplicas(next).length > 1 || targetReplicas(next).length > 1;
  // As a leader, a board with an empty disk would make the other replicas delete their copies.
  if (loss === "disk" && next.lastLeader === board && isReplicated) next = { ...next, lastLeader: null };
  return next;
}

/** Gives a partition without a leader its best live candidate, if there is one. */
export function elect(
  partition: Partition,
  settings: TopicSettings,
  isLive: (board: BoardNumber) => boolean,
  rules: TopicsRules,
): Partition {
  const leader = partition.leader === null ? rules.candidates(partition, settings).find(isLive) : undefined;
  if (leader === undefined) return partition;
  const { isr, elr, leaderEpoch } = partition;
  // After an unclean election the new leader's log is the truth, and no other replica is known to match it.
  const before = isr.includes(leader) || elr.includes(leader) ? partition : { ...partition, isr: [], elr: [] };
  const next = withIsr(before, [...before.isr, leader], settings, isr.includes(leader) && elr.length > 0);
  return { ...next, leader, lastLeader: leader, leaderEpoch: leaderEpoch + 1 };
}

/** The partition after an election that an operator has asked for, or why there is none. */
export function electOnRequest(
  partition: Partition,
  kind: ElectionKind,
  settings: TopicSettings,
  isLive: (board: BoardNumber) => boolean,
  rules: TopicsRules,
): Partition | "notNeeded" | "notAvailable" {
  const { replicas, isr, leaderEpoch } = partition;
  if (kind === "unclean") {
    if (partition.leader !== null) return "notNeeded";
    const next = elect(partition, { ...settings, uncleanElections: true }, isLive, rules);
    return next === partition ? "notAvailable" : next;
  }
  const [leader] = replicas;
  if (leader === partition.leader) return "notNeeded";
  if (leader === undefined || !isr.includes(leader)) return "notAvailable";
  return { ...withIsr(partition, isr, settings), leader, lastLeader: leader, leaderEpoch: leaderEpoch + 1 };
}
