/** Liveness: on a healed bench, each partition that still has enough replicas gets them all in sync, with the same log. */

import { type Board, topicsRules } from "../../../../device/machine/topics/index.ts";
import { consensusViewOf } from "../../../../device/replica/view.ts";
import type { LivenessFailure } from "../../../checks/violation.ts";
import type { SimBoard } from "../../../cluster/sim-board.ts";
import type { RunUntil } from "../../service.ts";
import type { PartitionChecks } from "./partition-checks.ts";
import type { ReplicaChecks } from "./replica-checks.ts";
import type { WatchedPartitions } from "./watched-partitions.ts";

const withinUs = 20_000_000;

/** The event log of a healed bench. */
export type Healed = {
  readonly partitions: readonly PartitionChecks[];
  readonly running: ReadonlyMap<string, WatchedPartitions>;
  members(): readonly Board[] | null;
};

/** The boards that no operator has removed from the cluster; `null` while Raft has no leader. */
export function membersOf<T extends Pick<Board, "name">>(
  all: readonly SimBoard[],
  boards: readonly T[],
): readonly T[] | null {
  const replica = all.find((board) => board.replica?.raft?.role === "leader")?.replica ?? null;
  if (replica === null) return null;
  const members = consensusViewOf(() => replica).members();
  return boards.filter(({ name }) => members.includes(name) || !replica.raft?.configuration.pinned.includes(name));
}

/** Whether a partition rightly serves no producer: no member may lead it. */
export function isStranded({ partition, settings }: PartitionChecks, members: readonly Board[]): boolean {
  const candidates = topicsRules.candidates(partition, settings);
  return !members.some(({ number }) => candidates.includes(number));
}

/** Waits until all replicas are in sync, then reads each log from its start. */
export function demandRecovery(healed: Healed, runUntil: RunUntil): LivenessFailure | null {
  const lagging = () => healed.partitions.filter((checks) => replicasInSync(checks, healed) === null);
  if (!runUntil(() => lagging().length === 0, withinUs)) {
    const describe = ({ id, topicName, partition }: PartitionChecks): string =>
      `${topicName}/${id.partition} has the ISR [${partition.isr}] of [${partition.replicas}]`;
    return {
      demand: "all replicas of a partition return to its ISR",
      withinUs,
      detail: lagging().map(describe).join(", "),
    };
  }
  const unread = new Set(healed.partitions.flatMap((checks) => replicasInSync(checks, healed) ?? []));
  for (const replica of [...unread]) replica.readAll(() => unread.delete(replica));
  if (runUntil(() => unread.size === 0, withinUs)) return null;
  return { demand: "all replicas can read their logs", withinUs, detail: `${unread.size} cannot` };
}

/** The replicas that must be in sync; `null` if one is not. */
function replicasInSync(checks: PartitionChecks, { members, running }: Healed): readonly ReplicaChecks[] | null {
  const boards = members();
  if (boards === null) return null;
  if (isStranded(checks, boards)) return [];
  const { replicas, isr } = checks.partition;
  const wanted = boards.filter(({ number }) => replicas.includes(number));
  const inSync = wanted
    .filter(({ number }) => isr.includes(number))
    .flatMap(({ name }) => running.get(name)?.replicas.get(checks.name) ?? []);
  return inSync.length === wanted.length ? inSync : null;
}
