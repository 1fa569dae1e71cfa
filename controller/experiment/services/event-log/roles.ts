/** What each board is to the partitions of a run. */

import type { Bench } from "../../../../hardware/model.ts";
import type { EventLogEvent, PartitionEvent } from "../../../../sim/services/event-log/events.ts";
import { BoardRoles, type Role } from "../board-roles.ts";
import type { BoardRole } from "../findings.ts";

type Roles = Pick<PartitionEvent, "leader" | "leaderEpoch" | "isr"> & Partial<Pick<PartitionEvent, "replicas" | "elr">>;

/** If the boards answered no query, the roles are those that clients found. */
export function rolesOf(events: readonly EventLogEvent[], bench: Bench): readonly BoardRole[] {
  const logged = events.filter((event) => event.kind === "partition");
  const changes = logged.length > 0 ? logged : events.filter((event) => event.kind === "partitionReached");
  const roles = new BoardRoles(bench, "has no replica");
  const partitions = new Map<number, Roles>();
  for (const [at, change] of changes.entries()) {
    const { atUs, partition, leaderEpoch } = change;
    if (leaderEpoch >= (partitions.get(partition)?.leaderEpoch ?? 0)) partitions.set(partition, change);
    // One entry can change all partitions.
    if (changes[at + 1]?.atUs !== atUs) roles.update(atUs, (board) => roleOf(board, [...partitions.values()]));
  }
  return roles.changes;
}

function roleOf(board: string, partitions: readonly Roles[]): Role {
  const led = partitions.filter(({ leader }) => leader === board).length;
  if (led === 0) return { words: followerWords(board, partitions), leads: false };
  return { words: led === 1 ? "partition leader" : `leader of ${led} logs`, leads: true, afterCut: "former leader" };
}

function followerWords(board: string, partitions: readonly Roles[]): string {
  const own = partitions.filter(({ replicas, isr }) => (replicas ?? isr).includes(board));
  const behind = own.filter(({ isr }) => !isr.includes(board));
  if (behind.length > 0) return behind.every(({ elr }) => elr?.includes(board)) ? "may take over" : "out of sync";
  if (own.length > 0) return "in-sync replica";
  return partitions.every(({ replicas }) => replicas !== undefined) ? "has no replica" : "not in sync";
}
