/** Decides which boards of a rack an update includes, and with which settings, and rolls it out. */

import { dirname, resolve } from "node:path";
import { protocols } from "../../../../device/gateway/protocols.ts";
import { isTooOld, previousRelease } from "../../../../device/transport/releases.ts";
import { type Bench, parseBench } from "../../../../hardware/bench.ts";
import type { Replication } from "../../../../hardware/model.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { findBench } from "../../../base/named-files.ts";
import { UserError } from "../../../base/shell.ts";
import { listed } from "../../../base/words.ts";
import { type RackAccess, rackAccess } from "../../cluster/access.ts";
import { type BoardStatuses, leaderOf, removedBoards } from "../../cluster/agreement.ts";
import { ClusterObserver } from "../../cluster/observer.ts";
import { askMetadata } from "../../cluster/redundancy.ts";
import { replicationIn } from "../../cluster/replication.ts";
import { type Hosts, rackHosts } from "../../cutters/hosts/command-host.ts";
import { withoutBoards } from "./address-book.ts";
import { BoardProgram } from "./board-program.ts";
import { type BoardOutcome, type DeployParts, deploy, switchReplication } from "./deploy.ts";
import { type BoardNeeds, downloadLibraries, findNeeds, isChanged, surveyBoards } from "./needs.ts";
import { effectsOfRestart, inOrder, isLeader, whyNotWithout } from "./order.ts";
import type { Program } from "./program.ts";
import { withSettingsOf } from "./settings.ts";
import { type TogetherParts, updateTogether } from "./together.ts";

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
  readonly program: Program;
  /** From before the boards were examined, which on a busy board can cause an election. */
  readonly statuses: BoardStatuses;
  readonly needs: readonly BoardNeeds[];
  /** The boards with a release before the previous one, and their versions. */
  readonly outdated: ReadonlyMap<string, string>;
  /** The boards that an unfinished update has stopped. */
  readonly held: readonly string[];
  /** The boards that are left out, and of which neither SSH nor a broker shows the release. */
  readonly absent: readonly string[];
  /** Whether the cluster has so few voters that it pauses while one of them restarts. */
  readonly mayPause: boolean;
  /** The replication with which all boards restart together after the update; `null` if it stays. */
  readonly switchTo: Replication | null;
};

/** What an update would do to one board. */
export type RolloutStep = BoardNeeds & {
  readonly changesPorts: boolean;
  readonly changesReplication: boolean;
  readonly handsOver: boolean;
  readonly pause: string | null;
};

/** What an update needs besides its plan. */
export type RolloutParts = Pick<TogetherParts, "archives" | "followMsMax" | "log" | "isInterrupted">;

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

/** Connects to a rack's brokers. @throws {ConnectError} */
export function observe({ bench, access }: Rack): Promise<ClusterObserver> {
  return ClusterObserver.connect({ bench, ...access });
}

/** Changes nothing. @throws {UserError} if the named boards cannot be updated */
export async function planRollout(
  named: Rack,
  program: Program,
  statuses: BoardStatuses,
  log: DeployParts["log"],
): Promise<Rollout> {
  const switchTo = replicationToSwitchTo(named, statuses);
  const rack = withoutRemoved(named, statuses, log);
  const leader = leaderOf(statuses);
  const removed = leader === null ? [] : removedBoards(leader);
  // The other members count too, since the named boards will share a cluster with them.
  const members = rack.bench.boards.filter(({ name }) => !removed.includes(name));
  const addressed = members.flatMap(({ name, address }) => (address === null ? [] : [name]));
  const survey = await surveyBoards(programsOf({ ...rack, boards: addressed }));
  const outdated = new Map<string, string>();
  const held: string[] = [];
  const absent: string[] = [];
  for (const { name } of members) {
    const state = survey.get(name);
    const release = typeof state === "object" ? state.release : statuses.get(name)?.version;
    if (typeof state === "object" && state.isHeld) held.push(name);
    if (release === undefined && !rack.boards.includes(name)) absent.push(name);
    if (typeof release === "string" && isTooOld({ version: release })) outdated.set(name, release);
  }
  const leftOut = [...outdated.keys(), ...held].filter((board) => !rack.boards.includes(board));
  if (leftOut.length > 0) {
    throw new UserError(
      `A rolling update works only from ${previousRelease}, so ${listed(leftOut)} must be stopped and updated together with the others. Name no boards.`,
    );
  }
  const mayPause = leader !== null && leader.voters.length <= 2;
  const plan = { rack, program, statuses, outdated, held, absent, mayPause, switchTo };
  return { ...plan, needs: await findNeeds(programsOf(isTogether(plan) ? rack : beforeSwitch(plan)), survey, program) };
}

/** Whether all boards that change must stop before any of them starts. */
export function isTogether({ outdated, held }: Pick<Rollout, "outdated" | "held">): boolean {
  return outdated.size > 0 || held.length > 0;
}

/** Lets the boards download what Node needs from their systems, and installs nothing. @throws {BenchFailure} if one cannot */
export function prepareSystems({ rack, needs }: Rollout, log: DeployParts["log"]): Promise<void> {
  return downloadLibraries(needs, programsOf(rack), log);
}

/** Updates one board after the other, and then switches the replication. */
export async function rollOut(
  rollout: Rollout,
  cluster: ClusterObserver,
  given: RolloutParts,
): Promise<readonly BoardOutcome[]> {
  const { rack, program, mayPause, switchTo } = rollout;
  const { archives, ...parts } = { ...given, cluster, program, mayPause };
  await cluster.giveTimeToAll();
  const outcomes = await deploy(rack.boards, { ...parts, archives, programs: programsOf(beforeSwitch(rollout)) });
  if (switchTo === null || !isDone(outcomes)) return outcomes;
  return await switchReplication({ ...parts, programs: programsOf(rack) });
}

/** Stops and updates all boards that change. They start with the bench's replication. */
export async function rollOutTogether(
  { rack, program, needs, held }: Rollout,
  parts: RolloutParts,
): Promise<readonly BoardOutcome[]> {
  const programs = programsOf({ ...rack, boards: needs.filter(isChanged).map(({ board }) => board) });
  const outcomes = await updateTogether({ ...parts, program, programs, held, connect: () => observe(rack) });
  return rack.boards.map(
    (board) => outcomes.find((each) => each.board === board) ?? { board, outcome: "already", detail: "" },
  );
}

/** The steps of a dry run, in their order. @param cluster `null` for an update of all boards together */
export async function previewRollout(
  { rack, statuses, needs, mayPause }: Rollout,
  cluster: ClusterObserver | null,
): Promise<readonly RolloutStep[]> {
  const steps = needs.map((each) => ({
    ...each,
    changesPorts: protocols.some(({ name }) => each.settings.includes(name)),
    changesReplication: each.settings.includes("raft"),
    handsOver: false,
    pause: null,
  }));
  if (cluster === null) return steps;
  const topics = await askMetadata(cluster);
  const order = inOrder(rack.boards, statuses);
  return steps
    .toSorted((one, other) => order.indexOf(one.board) - order.indexOf(other.board))
    .map((step) => {
      const handsOver = !mayPause && isLeader(step.board, statuses);
      if (!isChanged(step)) return { ...step, handsOver };
      const { obstacle, pause } = effectsOfRestart(step.board, statuses, topics);
      const shortage = mayPause ? null : whyNotWithout(step.board, statuses);
      return { ...step, handsOver, obstacle: step.obstacle ?? shortage ?? obstacle, pause };
    });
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
function beforeSwitch({ rack, switchTo }: Pick<Rollout, "rack" | "switchTo">): Rack {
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
