/** Recognizes the rare situations in which an election is won. */

import type { SimBoard } from "../cluster/sim-board.ts";
import type { LogChecks } from "./log-checks.ts";
import type { Situation } from "./situations.ts";

/** The situations in which `winner` has just become leader. */
export function situationsAtElection(winner: SimBoard, boards: readonly SimBoard[], logs: LogChecks): Situation[] {
  const raft = winner.replica?.raft ?? null;
  if (raft === null) return [];
  const found: Situation[] = [];
  if (boards.some((other) => other !== winner && other.replica?.raft?.role === "leader")) {
    found.push("two boards lead at the same time");
  }
  if (raft.configuration.votersOutgoing.length > 0) found.push("an election during a joint configuration");
  const log = logs.logOf(raft.id);
  const others = raft.followers().map(({ member }) => logs.logOf(member));
  if (others.some((other) => log.differsFrom(other, Math.min(log.lastIndex, other.lastIndex)))) {
    found.push("a new leader finds other entries at a follower");
  }
  return found;
}
