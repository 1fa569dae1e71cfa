/** Decides which boards of a rack an update includes, and with which settings, and rolls it out. */

import { dirname, resolve } from "node:path";
import { protocols } from "../../../../device/gateway/protocols.ts";
import { type Bench, parseBench } from "../../../../hardware/bench.ts";
import type { Replication } from "../../../../hardware/model.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { findBench } from "../../../base/named-files.ts";
import { UserError } from "../../../base/shell.ts";
import { type RackAccess, rackAccess } from "../../cluster/access.ts";
import { type BoardStatuses, leaderOf, removedBoards } from "../../cluster/agreement.ts";
import type { ClusterObserver } from "../../cluster/observer.ts";
import { askMetadata } from "../../cluster/redundancy.ts";
import { replicationIn } from "../../cluster/replication.ts";
import { type Hosts, rackHosts } from "../../cutters/hosts/command-host.ts";
import { withoutBoards } from "./address-book.ts";
import { BoardProgram } from "./board-program.ts";
import { type BoardOutcome, type DeployParts, deploy, switchReplication } from "./deploy.ts";
import { effectsOfRestart, inOrder, isLeader, whyNotWithout } from "./order.ts";
import type { Program } from "./program.ts";
import { withSettingsOf } from "./settings.ts";

/** The boards to update, and how to reach them. */
export type Rack = {
  readonly bench: Bench;
  readonly access: RackAccess;
  readonly boards: readonly string[];
  readonly hosts: Hosts;
  /** The boards that have left both the cluster and the bench's file. */
  readonly gone: readonly string[];
};

/** An update of the boards that are still members. */
export type Rollout = {
  readonly rack: Rack;
  /** The replication with which all boards restart together after the update; `null` if it stays. */
  readonly switchTo: Replication | null;
};

/** What an update would do to one board. */
export type RolloutStep = {
  readonly board: string;
  /** The SHA-256 of its present program. */
  readonly current: string;
  readonly runsIt: boolean;
  /** The keys of its `board.yaml` that change. */
  readonly settings: readonly string[];
  readonly changesPorts: boolean;
  readonly changesReplication: boolean;
  readonly handsOver: boolean;
  readonly obstacle: string | null;
  readonly pause: string | null;
};

/** The named boards of a bench's file, or all. The caller must close `hosts`. */
export function findRack(base: string, named: readonly string[], file: string): Rack {
  const { name, text } = findBench(file, base);
  const bench = parseBench(text, name);
  const all = bench.boards.map((board) => board.name);
  const unknown = named.filter((board) => !all.includes(board));
  if (unknown.length > 0) {
    throw new UserError(`${bench.name} has no board ${unknown.join(", ")}; it has ${all.join(", ")}.`);
  }
  const boards = named.length === 0 ? all : all.filter((board) => named.includes(board));
  const missing = bench.boards.find((board) => boards.includes(board.name) && board.address === null);
  if (missing !== undefined) {
    throw new UserError(`${missing.name} has no address. Add it to ${name}, as in "address: 192.168.7.11".`);
  }
  const folder = dirname(resolve(base, name));
  return { bench, access: accessTo(bench, folder), boards, hosts: rackHosts(bench, folder), gone: [] };
}

/** Changes nothing. @throws {UserError} if the named boards cannot be updated */
export function planRollout(rack: Rack, statuses: BoardStatuses, log: DeployParts["log"]): Rollout {
  return { switchTo: replicationToSwitchTo(rack, statuses), rack: withoutRemoved(rack, statuses, log) };
}

/** Updates one board after the other, and then switches the replication. */
export async function rollOut(
  rollout: Rollout,
  parts: Omit<DeployParts, "programs">,
): Promise<readonly BoardOutcome[]> {
  const { rack, switchTo } = rollout;
  const outcomes = await deploy(rack.boards, { ...parts, programs: programsOf(beforeSwitch(rollout)) });
  if (switchTo === null || !isDone(outcomes)) return outcomes;
  return await switchReplication({ ...parts, programs: programsOf(rack) });
}

/** The steps of a dry run, in their order. */
export async function previewRollout(
  rollout: Rollout,
  program: Program,
  cluster: ClusterObserver,
): Promise<readonly RolloutStep[]> {
  const rack = beforeSwitch(rollout);
  const statuses = await cluster.statuses();
  const programs = programsOf(rack);
  const topics = await askMetadata(cluster);
  const ordered = inOrder(rack.boards, statuses);
  return await Promise.all(
    ordered.map(async (board) => {
      const onBoard = programs.get(board);
      const current = (await onBoard?.sha256()) ?? "";
      const settings = (await onBoard?.otherSettings()) ?? [];
      const isSame = current === program.sha256 && settings.length === 0;
      const effects = effectsOfRestart(board, statuses, topics);
      const why = isSame
        ? null
        : ((await onBoard?.whyNotChangeTo(program.text)) ?? whyNotWithout(board, statuses) ?? effects.obstacle);
      const leads = isLeader(board, statuses);
      return {
        board,
        current,
        runsIt: current === program.sha256,
        settings,
        changesPorts: protocols.some(({ name }) => settings.includes(name)),
        changesReplication: settings.includes("raft"),
        handsOver: leads,
        obstacle: why,
        pause: isSame ? null : effects.pause,
      };
    }),
  );
}

/** Whether all boards run the program. */
export function isDone(outcomes: readonly BoardOutcome[]): boolean {
  return outcomes.every(({ outcome }) => outcome === "updated" || outcome === "already");
}

/** A key of `board.yaml` that `deploy` changes. */
export function wordsFor(key: string): string {
  if (["boards", "brokers", "founders"].includes(key)) return "its list of boards";
  return `its ${{ timing: "timing", quotaMegabytes: "quota", raft: "replication" }[key] ?? "ports"}`;
}

/**
 * The bench's replication, if the cluster as a whole uses the other one; otherwise `null`.
 *
 * @throws {UserError} if only some boards are named
 */
function replicationToSwitchTo({ bench, boards }: Rack, statuses: BoardStatuses): Replication | null {
  const wanted = bench.raft?.replication;
  const leader = leaderOf(statuses);
  const deciding = leader === null ? [...statuses.values()] : [leader];
  if (wanted === undefined || deciding.every((status) => replicationIn(status) === wanted)) return null;
  if (boards.length === bench.boards.length) return wanted;
  throw new UserError(
    `The bench's file asks for ${wanted} replication, to which all boards must change together: name no boards.`,
  );
}

/** A removed board follows no leader, so its update would count as failed. @throws {BenchFailure} if no board is left */
function withoutRemoved(rack: Rack, statuses: BoardStatuses, log: DeployParts["log"]): Rack {
  const leader = leaderOf(statuses);
  const removed = leader === null ? [] : removedBoards(leader);
  const skipped = rack.boards.filter((board) => removed.includes(board));
  const notice = `Left out, since removed from the cluster: ${skipped.join(", ")}.`;
  if (skipped.length === rack.boards.length) throw new BenchFailure(notice);
  if (skipped.length > 0) log(notice);
  const gone = removed.filter((board) => rack.bench.boards.every(({ name }) => name !== board));
  return { ...rack, gone, boards: rack.boards.filter((board) => !removed.includes(board)) };
}

/** Until all boards switch, each needs the cluster's replication to follow after its update, even one that differs now. */
function beforeSwitch({ rack, switchTo }: Rollout): Rack {
  if (switchTo === null) return rack;
  return { ...rack, bench: { ...rack.bench, raft: { replication: switchTo === "pull" ? "push" : "pull" } } };
}

function accessTo(bench: Bench, folder: string): RackAccess {
  try {
    return rackAccess(bench, folder);
  } catch (error) {
    throw error instanceof BenchFailure ? new UserError(error.message) : error;
  }
}

function programsOf({ bench, boards, hosts, gone, access }: Rack): ReadonlyMap<string, BoardProgram> {
  const edit = (text: string) => withSettingsOf(bench, withoutBoards(gone, access.brokers, text));
  return new Map(boards.map((board) => [board, new BoardProgram(hosts.hostOf(board), edit)]));
}
