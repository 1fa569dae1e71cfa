/** Liveness on the slowest links that a bench may have: an entry of the largest size reaches every member. */

import { encodeCommand } from "../../device/machine/log-command.ts";
import { isMember } from "../../device/raft/index.ts";
import { slowestBytesPerMs } from "../../device/transport/keep-alive.ts";
import { BoardLinks, type LinksHost } from "../cluster/board-links.ts";
import type { World } from "../cluster/world.ts";
import { demandAgreement, describe, runUntil } from "./liveness.ts";
import type { LivenessFailure } from "./violation.ts";

/** For `WorldSettings.createLinks`: these machines have the slowest link. */
export function slowLinksOf(machines: readonly string[]): (host: LinksHost) => BoardLinks {
  return (host) => {
    for (const machine of machines) host.network.setSpeed(machine, slowestBytesPerMs / 125);
    return new BoardLinks(host);
  };
}

/** Checks a healed cluster at rest. The time is enough to send the entry twice to each follower, one after the other. */
export function demandLargeEntry(world: World, entryBytes: number): LivenessFailure | null {
  const replica = world.leader?.replica;
  const raft = replica?.raft;
  if (!replica || !raft) return null;
  // The session does not exist, so the entry leaves the state small.
  const call = { client: "large", session: 0, request: 1, firstPending: 1, machine: "kv", timeMs: 0 };
  const encode = (command: string): string => encodeCommand({ kind: "command", ...call, command });
  const proposed = raft.propose(encode("x".repeat(entryBytes - encode("").length)));
  if (!proposed.ok) return null;
  replica.wake();
  world.leader?.arm();
  const members = world.boards.filter((board) => isMember(raft.configuration, world.invariants.memberOf(board)));
  const withinUs = 5_000_000 + Math.ceil((2_000 * (members.length - 1) * entryBytes) / slowestBytesPerMs);
  const isApplied = (): boolean =>
    (raft.termAt(proposed.index) ?? proposed.term) === proposed.term &&
    members.every(({ status }) => (status?.appliedIndex ?? 0) >= proposed.index);
  if (runUntil(world, isApplied, withinUs)) return demandAgreement(world, world.boards);
  return { demand: "the largest entry replicates over slow links", withinUs, detail: describe(world) };
}
