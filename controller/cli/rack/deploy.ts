/** `adrift deploy`: updates the boards of a rack, one after the other. */

import { dirname, resolve } from "node:path";
import { ConnectError } from "../../../device/mqtt/client.ts";
import { type Bench, parseBench } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../bench.ts";
import { findPrograms } from "../../benches/local/programs.ts";
import { type RackAccess, rackAccess } from "../../cluster/access.ts";
import { ClusterObserver } from "../../cluster/observer.ts";
import { type Hosts, rackHosts } from "../../cutters/hosts/command-host.ts";
import { BoardProgram } from "../../setup/deploy/board-program.ts";
import { type BoardOutcome, deploy } from "../../setup/deploy/deploy.ts";
import { inOrder, isLeader, whyNotWithout } from "../../setup/deploy/order.ts";
import { type Program, readProgram } from "../../setup/deploy/program.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../shell.ts";
import { readAnswer } from "../answer.ts";
import { findBench } from "../files.ts";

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
  const rack = findRack(shell, named, options.bench);
  const file = options.bundle === undefined ? (await findPrograms()).board : resolve(shell.folder, options.bundle);
  let cluster: ClusterObserver | null = null;
  try {
    const program = await readProgram(file);
    cluster = await ClusterObserver.connect({ bench: rack.bench, ...rack.access });
    if (options.dryRun === true) return await showPlan(shell, rack, program, cluster, options);
    if (options.yes !== true && !(await isConfirmed(shell, rack, program))) {
      shell.err.write("Nothing was changed.\n");
      return exitStatus.failed;
    }
    const interruption = shell.noteInterruption();
    const outcomes = await deploy(rack.boards, {
      program,
      cluster,
      programs: programsOf(rack),
      followMsMax,
      log: (sentence) => shell.err.write(`${sentence}\n`),
      isInterrupted: () => interruption.isRequested,
    });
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
  return { bench, access: accessTo(bench, dirname(resolve(shell.folder, name))), boards, hosts: rackHosts(bench) };
}

function accessTo(bench: Bench, folder: string): RackAccess {
  try {
    return rackAccess(bench, folder);
  } catch (error) {
    throw error instanceof BenchFailure ? new UserError(error.message) : error;
  }
}

function programsOf({ bench, boards, hosts }: Rack): ReadonlyMap<string, BoardProgram> {
  return new Map(boards.map((board) => [board, new BoardProgram(hosts.hostOf(board), bench)]));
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
  const ordered = inOrder(rack.boards, statuses);
  const steps = await Promise.all(
    ordered.map(async (board) => {
      const current = (await programs.get(board)?.sha256()) ?? "";
      const changesPorts = (await programs.get(board)?.hasOtherPorts()) ?? false;
      const why = current === program.sha256 && !changesPorts ? null : whyNotWithout(board, statuses);
      const leads = isLeader(board, statuses);
      return { board, current, runsIt: current === program.sha256, changesPorts, handsOver: leads, obstacle: why };
    }),
  );
  const { sha256, version } = program;
  if (options.json === true) {
    out.write(`${JSON.stringify({ bench: rack.bench.name, program: { sha256, version }, plan: steps })}\n`);
  } else {
    out.write(`${rack.bench.name}: ${version} (${sha256.slice(0, 12)})\n`);
    for (const { board, current, runsIt, changesPorts, handsOver, obstacle } of steps) {
      const changes = [...(runsIt ? [] : [`from ${current.slice(0, 12)}`]), ...(changesPorts ? ["its ports"] : [])];
      const change = changes.length === 0 ? "already runs it" : `changes ${changes.join(" and changes ")}`;
      const first = handsOver && changes.length > 0 ? "hands over, then " : "";
      out.write(`  ${board}: ${first}${change}${obstacle === null ? "" : `; not now: ${obstacle}`}\n`);
    }
    out.write("Nothing was changed (--dry-run).\n");
  }
  return steps.every(({ obstacle }) => obstacle === null) ? exitStatus.done : exitStatus.failed;
}

async function isConfirmed(shell: Shell, { boards }: Rack, { version, sha256 }: Program): Promise<boolean> {
  shell.err.write(
    `${boards.join(", ")} will change to ${version} (${sha256.slice(0, 12)}), one after the other. Type "yes" to continue: `,
  );
  const answer = await readAnswer(shell.input);
  return answer === "yes";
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
  const isDone = outcomes.every(({ outcome }) => outcome === "updated" || outcome === "already");
  return isDone ? exitStatus.done : exitStatus.failed;
}

const words: Readonly<Record<BoardOutcome["outcome"], string>> = {
  updated: "updated",
  already: "already runs this program",
  undone: "back to its old program",
  unknown: "unknown",
  left: "unchanged",
};
