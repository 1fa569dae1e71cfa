/** `adrift deploy`: updates the boards of a rack, if possible one after the other. */

import { resolve } from "node:path";
import { ConnectError } from "../../../device/mqtt/client.ts";
import { previousRelease } from "../../../device/transport/releases.ts";
import { confirms } from "../../base/answer.ts";
import { BenchFailure } from "../../base/bench.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { listed } from "../../base/words.ts";
import type { ClusterObserver } from "../../bench/cluster/observer.ts";
import { findPrograms } from "../../bench/local/programs.ts";
import type { NodeChange } from "../../bench/setup/deploy/board-state.ts";
import type { BoardOutcome } from "../../bench/setup/deploy/deploy.ts";
import { getArchives, isChanged } from "../../bench/setup/deploy/needs.ts";
import { readProgram } from "../../bench/setup/deploy/program.ts";
import {
  findRack,
  isDone,
  isTogether,
  observe,
  planRollout,
  prepareSystems,
  previewRollout,
  type Rollout,
  type RolloutStep,
  rollOut,
  rollOutTogether,
  wordsFor,
} from "../../bench/setup/deploy/rollout.ts";
import { nodeMajor } from "../../bench/setup/node/node-archive.ts";

/** The options of the command line. */
export type DeployOptions = {
  readonly bench: string;
  readonly bundle?: string;
  readonly node?: string;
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
  const nodeFile =
    options.node === undefined ? null : { path: resolve(shell.folder, options.node), name: options.node };
  let observer: ClusterObserver | null = null;
  try {
    const program = await readProgram(file);
    // Stopped boards serve no broker, and an update of all boards together needs none.
    const connection = observe(rack);
    observer = await connection.catch(() => null);
    const rollout = await planRollout(rack, program, (await observer?.statuses()) ?? new Map(), log);
    const cluster = isTogether(rollout) ? null : await connection;
    for (const notice of noticesOf(rollout)) log(notice);
    // An unfit file is refused before the question, and in a dry run.
    const given = nodeFile === null ? null : await getArchives(rollout.needs, nodeFile, log);
    if (options.dryRun === true) return showPlan(shell, rollout, await previewRollout(rollout, cluster), options);
    if (rollout.needs.some(({ obstacle }) => obstacle !== null))
      return report(shell, rollout, refusalOf(rollout), options);
    if (options.yes !== true && !(await isConfirmed(shell, rollout))) {
      shell.err.write("Nothing was changed.\n");
      return exitStatus.failed;
    }
    const archives = given ?? (await getArchives(rollout.needs, null, log));
    await prepareSystems(rollout, log);
    const interruption = shell.noteInterruption();
    const parts = { archives, followMsMax, log, isInterrupted: (): boolean => interruption.isRequested };
    const outcomes = await (cluster === null ? rollOutTogether(rollout, parts) : rollOut(rollout, cluster, parts));
    return report(shell, rollout, outcomes, options);
  } catch (error) {
    if (!(error instanceof BenchFailure || error instanceof ConnectError)) throw error;
    if (options.json === true) shell.out.write(`${JSON.stringify({ bench: rack.bench.name, error: error.message })}\n`);
    else shell.err.write(`${error.message}\nNothing was changed.\n`);
    return exitStatus.failed;
  } finally {
    await observer?.close();
    await rack.hosts.close();
  }
}

/** What the user must know before agreeing: above all, when the cluster serves no client. */
function noticesOf(rollout: Rollout): readonly string[] {
  const { outdated, held, absent, mayPause, switchTo, needs } = rollout;
  const notices: string[] = [];
  if (outdated.size > 0) {
    const each = listed(Array.from(outdated, ([board, release]) => `${board} has ${release}`));
    notices.push(`A rolling update works only from ${previousRelease}, but ${each}.`);
  }
  if (held.length > 0) notices.push(`An unfinished update has stopped ${listed(held)}.`);
  if (isTogether(rollout)) {
    notices.push(
      "So the boards must be stopped and updated together. They keep their data, but serve no client meanwhile. " +
        `Once they have started, they cannot go back to a release before ${previousRelease}.`,
    );
    if (absent.length > 0) notices.push(`Keep ${listed(absent)} switched off, whose release cannot be checked.`);
    return notices;
  }
  if (mayPause && needs.some(isChanged))
    notices.push("With fewer than three voters, the cluster serves no client while one of them restarts.");
  if (switchTo !== null) {
    notices.push(
      `After the update, all boards restart together with ${switchTo} replication. No client is served meanwhile.`,
    );
  }
  return notices;
}

function nodeText(change: NodeChange): string {
  if (change.kind === "back") return `its Node from ${change.from ?? "none"} back to ${change.to}`;
  const library = change.library ? ", with libatomic1 from apt" : "";
  return `its Node from ${change.from ?? "none"} to ${nodeMajor} for ${change.platform}${library}`;
}

function refusalOf({ needs }: Rollout): readonly BoardOutcome[] {
  return needs.map(({ board, obstacle }) => ({ board, outcome: "left", detail: obstacle ?? "" }));
}

function showPlan({ out }: Shell, rollout: Rollout, steps: readonly RolloutStep[], options: DeployOptions): ExitStatus {
  const { rack, program } = rollout;
  const { sha256, version } = program;
  if (options.json === true) {
    out.write(
      `${JSON.stringify({ bench: rack.bench.name, program: { sha256, version }, together: isTogether(rollout), plan: steps })}\n`,
    );
  } else {
    out.write(`${rack.bench.name}: ${version} (${sha256.slice(0, 12)})\n`);
    for (const { board, current, runsIt, node, settings, handsOver, obstacle, pause } of steps) {
      const from = current === "" ? "its program" : `from ${current.slice(0, 12)}`;
      const changes = [
        ...(runsIt ? [] : [from]),
        ...(node === null ? [] : [nodeText(node)]),
        ...new Set(settings.map(wordsFor)),
      ];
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

async function isConfirmed(shell: Shell, rollout: Rollout): Promise<boolean> {
  const { rack, needs, program } = rollout;
  for (const { board, node } of needs) if (node !== null) shell.err.write(`${board} will change ${nodeText(node)}.\n`);
  const [boards, manner] = isTogether(rollout)
    ? [needs.filter(isChanged).map(({ board }) => board), "all together"]
    : [rack.boards, "one after the other"];
  shell.err.write(
    `${boards.join(", ")} will change to ${program.version} (${program.sha256.slice(0, 12)}), ${manner}. `,
  );
  return await confirms(shell);
}

function report(
  { out }: Shell,
  { rack: { bench }, program: { sha256, version } }: Rollout,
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
