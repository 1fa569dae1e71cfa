/** `adrift deploy`: updates the boards of a rack, one after the other. */

import { resolve } from "node:path";
import { ConnectError } from "../../../device/mqtt/client.ts";
import type { Replication } from "../../../hardware/model.ts";
import { confirms } from "../../base/answer.ts";
import { BenchFailure } from "../../base/bench.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { ClusterObserver } from "../../bench/cluster/observer.ts";
import { findPrograms } from "../../bench/local/programs.ts";
import type { BoardOutcome } from "../../bench/setup/deploy/deploy.ts";
import { type Program, readProgram } from "../../bench/setup/deploy/program.ts";
import {
  findRack,
  isDone,
  planRollout,
  previewRollout,
  type Rack,
  type RolloutStep,
  rollOut,
  wordsFor,
} from "../../bench/setup/deploy/rollout.ts";

/** The options of the command line. */
export type DeployOptions = {
  readonly bench: string;
  readonly bundle?: string;
  readonly dryRun?: true;
  readonly yes?: true;
  readonly json?: true;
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
  const log = (sentence: string): void => shell.err.write(`${sentence}\n`);
  const rack = findRack(shell.folder, named, options.bench);
  const file = options.bundle === undefined ? (await findPrograms()).board : resolve(shell.folder, options.bundle);
  let cluster: ClusterObserver | null = null;
  try {
    const program = await readProgram(file);
    cluster = await ClusterObserver.connect({ bench: rack.bench, ...rack.access });
    const rollout = planRollout(rack, await cluster.statuses(), log);
    if (rollout.switchTo !== null) shell.err.write(switchText(rollout.switchTo));
    if (options.dryRun === true) {
      return showPlan(shell, rack, program, await previewRollout(rollout, program, cluster), options);
    }
    if (options.yes !== true && !(await isConfirmed(shell, rollout.rack, program))) {
      shell.err.write("Nothing was changed.\n");
      return exitStatus.failed;
    }
    await cluster.giveTimeToAll();
    const interruption = shell.noteInterruption();
    const isInterrupted = (): boolean => interruption.isRequested;
    const outcomes = await rollOut(rollout, { program, cluster, followMsMax, log, isInterrupted });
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

function switchText(replication: Replication): string {
  return `After the update, all boards restart together with ${replication} replication. No client is served meanwhile.\n`;
}

function showPlan(
  { out }: Shell,
  rack: Rack,
  program: Program,
  steps: readonly RolloutStep[],
  options: DeployOptions,
): ExitStatus {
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

const words: Readonly<Record<BoardOutcome["outcome"], string>> = {
  updated: "updated",
  already: "already runs this program",
  undone: "back to its old program",
  unknown: "unknown",
  left: "unchanged",
};
