/** `adrift deploy`: updates the boards of a rack, one after the other. */

import { dirname, resolve } from "node:path";
import { ConnectError } from "../../../device/mqtt/client.ts";
import { type Bench, parseBench } from "../../../hardware/bench.ts";
import type { Replication } from "../../../hardware/model.ts";
import { confirms } from "../../base/answer.ts";
import { BenchFailure } from "../../base/bench.ts";
import { findBench } from "../../base/named-files.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { type RackAccess, rackAccess } from "../../bench/cluster/access.ts";
import { type BoardStatuses, leaderOf, removedBoards } from "../../bench/cluster/agreement.ts";
import { ClusterObserver } from "../../bench/cluster/observer.ts";
import { askMetadata } from "../../bench/cluster/redundancy.ts";
import { replicationIn } from "../../bench/cluster/replication.ts";
import { type Hosts, rackHosts } from "../../bench/cutters/hosts/command-host.ts";
import { findPrograms } from "../../bench/local/programs.ts";
import { withoutBoards } from "../../bench/setup/deploy/address-book.ts";
import { BoardProgram } from "../../bench/setup/deploy/board-program.ts";
import { type BoardOutcome, deploy, switchReplication } from "../../bench/setup/deploy/deploy.ts";
import { effectsOfRestart, inOrder, isLeader, whyNotWithout } from "../../bench/setup/deploy/order.ts";
import { type Program, readProgram } from "../../bench/setup/deploy/program.ts";
import { withSettingsOf } from "../../bench/setup/deploy/settings.ts";

/** The options of the command line. */
export type DeployOptions = {
  readonly bench: string;
  readonly bundle?: string;
  readonly dryRun?: true;
  readonly yes?: true;
  readonly json?: true;
};

type Rack = {
  readonly bench: Bench;
  readonly access: RackAccess;
  readonly boards: readonly string[];
  readonly hosts: Hosts;
  /** The boards that have left both the cluster and the bench's file. */
  readonly gone: readonly string[];
};

/**
 * Updates the named boards, or all. Returns `done` if all of them run the program afterwards.
 *
 * @param followMsMax how long a restarted board may take to follow the leader
 */
export async function deployToRack(
  shell: Shell,
  named: readonly string[],
  options: DeployOptions,
  followMsMax = 60_000,
): Promise<ExitStatus> {
  let rack = findRack(shell, named, options.bench);
  const file = options.bundle === undefined ? (await findPrograms()).board : resolve(shell.folder, options.bundle);
  let cluster: ClusterObserver | null = null;
  try {
    const program = await readProgram(file);
    cluster = await ClusterObserver.connect({ bench: rack.bench, ...rack.access });
    const statuses = await cluster.statuses();
    const switchTo = replicationToSwitchTo(rack, statuses);
    rack = withoutRemoved(shell, rack, statuses);
    const rolling = switchTo === null ? rack : withOtherReplication(rack, switchTo);
    if (switchTo !== null) shell.err.write(switchText(switchTo));
    if (options.dryRun === true) return await showPlan(shell, rolling, program, cluster, options);
    if (options.yes !== true && !(await isConfirmed(shell, rack, program))) {
      shell.err.write("Nothing was changed.\n");
      return exitStatus.failed;
    }
    await cluster.giveTimeToAll();
    const interruption = shell.noteInterruption();
    const parts = {
      program,
      cluster,
      followMsMax,
      log: (sentence: string) => shell.err.write(`${sentence}\n`),
      isInterrupted: () => interruption.isRequested,
    };
    let outcomes = await deploy(rack.boards, { ...parts, programs: programsOf(rolling) });
    if (switchTo !== null && isDone(outcomes))
      outcomes = await switchReplication({ ...parts, programs: programsOf(rack) });
    return report(shell, rack, program, outcomes, options);
  } catch (error) {
    if (!(error instanceof BenchFailure || error instanceof ConnectError)) throw error;
    if (options.json === true) shell.out.write(`${JSON.stringify({ bench: rack.bench.name, error: error.message })}\n`);
    else shell.err.write(`${error.message}\nNothing was changed.\n`);
    return exitStatus.failed;
  } finally {
    await cluster?.close();
    await rack.hosts.close();
  }
}

function findRack(shell: Shell, named: readonly string[], file: string): Rack {
  const { name, text } = findBench(file, shell.folder);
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
  const folder = dirname(resolve(shell.folder, name));
  return { bench, access: accessTo(bench, folder), boards, hosts: rackHosts(bench, folder), gone: [] };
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
function withoutRemoved({ err }: Shell, rack: Rack, statuses: BoardStatuses): Rack {
  const leader = leaderOf(statuses);
  const removed = leader === null ? [] : removedBoards(leader);
  const skipped = rack.boards.filter((board) => removed.includes(board));
  const notice = `Left out, since removed from the cluster: ${skipped.join(", ")}.`;
  if (skipped.length === rack.boards.length) throw new BenchFailure(notice);
  if (skipped.length > 0) err.write(`${notice}\n`);
  const gone = removed.filter((board) => rack.bench.boards.every(({ name }) => name !== board));
  return { ...rack, gone, boards: rack.boards.filter((board) => !removed.includes(board)) };
}

/** Until all boards switch, each needs the cluster's replication to follow after its update, even one that differs now. */
function withOtherReplication(rack: Rack, wanted: Replication): Rack {
  return { ...rack, bench: { ...rack.bench, raft: { replication: wanted === "pull" ? "push" : "pull" } } };
}

function switchText(replication: Replication): string {
  return `After the update, all boards restart together with ${replication} replication. No client is served meanwhile.\n`;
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

async function showPlan(
  { out }: Shell,
  rack: Rack,
  program: Program,
  cluster: ClusterObserver,
  options: DeployOptions,
): Promise<ExitStatus> {
  const statuses = await cluster.statuses();
  const programs = programsOf(rack);
  const topics = await askMetadata(cluster);
  const ordered = inOrder(rack.boards, statuses);
  const steps = await Promise.all(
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
        changesPorts: settings.some((key) => wordsFor(key) === "its ports"),
        changesReplication: settings.includes("raft"),
        handsOver: leads,
        obstacle: why,
        pause: isSame ? null : effects.pause,
      };
    }),
  );
  const { sha256, version } = program;
  if (options.json === true) {
    out.write(`${JSON.stringify({ bench: rack.bench.name, program: { sha256, version }, plan: steps })}\n`);
  } else {
    out.write(`${rack.bench.name}: ${version} (${sha256.slice(0, 12)})\n`);
    for (const { board, current, runsIt, settings, handsOver, obstacle, pause } of steps) {
      const changes = [...(runsIt ? [] : [`from ${current.slice(0, 12)}`]), ...new Set(settings.map(wordsFor))];
      const change = changes.length === 0 ? "already runs it" : `changes ${changes.join(" and changes ")}`;
      const first = handsOver && changes.length > 0 ? "hands over, then " : "";
      out.write(
        `  ${board}: ${first}${change}${pause === null ? "" : `; ${pause}`}${obstacle === null ? "" : `; not now: ${obstacle}`}\n`,
      );
    }
    out.write("Nothing was changed (--dry-run).\n");
  }
  return steps.every(({ obstacle }) => obstacle === null) ? exitStatus.done : exitStatus.failed;
}

/** A key of `board.yaml` that `deploy` changes. */
function wordsFor(key: string): string {
  if (["boards", "brokers", "founders"].includes(key)) return "its list of boards";
  return `its ${{ timing: "timing", quotaMegabytes: "quota", raft: "replication" }[key] ?? "ports"}`;
}

async function isConfirmed(shell: Shell, { boards }: Rack, { version, sha256 }: Program): Promise<boolean> {
  shell.err.write(`${boards.join(", ")} will change to ${version} (${sha256.slice(0, 12)}), one after the other. `);
  return await confirms(shell);
}

function report(
  { out }: Shell,
  { bench }: Rack,
  { sha256, version }: Program,
  outcomes: readonly BoardOutcome[],
  options: DeployOptions,
): ExitStatus {
  if (options.json === true) {
    out.write(`${JSON.stringify({ bench: bench.name, program: { sha256, version }, boards: outcomes })}\n`);
  } else {
    for (const { board, outcome, detail } of outcomes) {
      out.write(`${board}: ${words[outcome]}${detail === "" ? "" : `: ${detail}`}\n`);
    }
  }
  return isDone(outcomes) ? exitStatus.done : exitStatus.failed;
}

function isDone(outcomes: readonly BoardOutcome[]): boolean {
  return outcomes.every(({ outcome }) => outcome === "updated" || outcome === "already");
}

const words: Readonly<Record<BoardOutcome["outcome"], string>> = {
  updated: "updated",
  already: "already runs this program",
  undone: "back to its old program",
  unknown: "unknown",
  left: "unchanged",
};
