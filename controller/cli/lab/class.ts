/** `adrift lab --grade`: grades a whole class, with the same checks that learners see, plus new seeds. */

import { existsSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { printable } from "../../../device/printable.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { bundle } from "../../labs/bundle.ts";
import type { Trials } from "../../labs/grade.ts";
import { Judge } from "../../labs/judge/judge.ts";
import type { Lab } from "../../labs/lab.ts";
import { readLabs } from "../../labs/lab-folders.ts";
import { gradeStages, type Result } from "../../labs/session.ts";
import { labsFolderName, Workspace } from "../../labs/workspace.ts";
import { painter } from "../../report/paint.ts";
import { gradeCommand, type LabCommand, silentFollower } from "./command-session.ts";

/** The limits on the larger random cases, per lab and learner. */
export const seedsMax = 200;
const secondsMax = 20;
/** A run of processes takes up to a second, so a stage gets few random schedules. */
const commandRuns = 4;

/** One learner's result in one lab. */
type Cell = { readonly lab: number; readonly isPassed: boolean; readonly text: string };

/** Grades the labs in each folder: a learner's `my-labs`, or the folder that contains it. */
export async function gradeClass(
  shell: Shell,
  given: readonly string[],
  { json, seed }: { readonly json?: true; readonly seed: number },
): Promise<ExitStatus> {
  const { out, err, folder } = shell;
  const labs = readLabs();
  const paint = painter(out.isColoured);
  const learners: { readonly folder: string; readonly labs: readonly Cell[] }[] = [];
  // Grading takes minutes, so report a wrong folder name first.
  const folders = given.map((name) => ({ name, found: labsIn(resolve(folder, name), labs) }));
  const empty = folders.find(({ found }) => found.length === 0);
  if (empty !== undefined) throw new UserError(`${empty.name} contains no labs, such as ${labs[0]?.name}.`);
  const judge = new Judge(false);
  try {
    for (const { name, found } of folders) {
      const cells: Cell[] = [];
      for (const { lab, path } of found) {
        const words = new Workspace(lab, path).command;
        const grading =
          words === null
            ? gradeFolder(judge, lab, path, seed)
            : gradeByCommand(shell, lab, { words, folder: path }, seed);
        cells.push(cellOf(lab, await grading));
      }
      learners.push({ folder: name, labs: cells });
      if (json === true) continue;
      out.write(`${paint("bold", printable(basename(resolve(folder, name))))}\n`);
      for (const { lab, isPassed, text } of cells) {
        out.write(
          `  ${isPassed ? paint("green", "✓") : paint("red", "✗")} ${String(lab).padStart(2)}  ${printable(text)}\n`,
        );
      }
    }
  } finally {
    judge.close();
  }
  if (json === true) out.write(`${JSON.stringify({ seed, learners }, null, 2)}\n`);
  else err.write(`The larger cases are those of the seeds ${seed} to ${seed + seedsMax - 1}.\n`);
  const isPassed = learners.every((learner) => learner.labs.every((cell) => cell.isPassed));
  return isPassed ? exitStatus.done : exitStatus.failed;
}

function labsIn(folder: string, labs: readonly Lab[]): readonly { readonly lab: Lab; readonly path: string }[] {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) {
    throw new UserError(`${folder} is not a folder.`);
  }
  const parent = existsSync(join(folder, labsFolderName)) ? join(folder, labsFolderName) : folder;
  return labs.map((lab) => ({ lab, path: join(parent, lab.name) })).filter(({ path }) => existsSync(path));
}

async function gradeFolder(judge: Judge, lab: Lab, path: string, seed: number): Promise<Result | Trials> {
  const checks = lab.checks.map(({ check }) => check);
  if (!existsSync(join(path, lab.file))) return { problem: `${lab.file} is missing.`, place: null };
  const code = await bundle(path, lab.file);
  if ("problem" in code) return code;
  const result = await judge.ask({ kind: "grade", bundle: code, checks, earlier: null });
  if ("problem" in result || result.failure !== null) return result;
  return await judge.ask({ kind: "seeds", bundle: code, checks, fromSeed: seed, seedsMax, forMs: secondsMax * 1_000 });
}

function gradeByCommand(shell: Shell, lab: Lab, command: LabCommand, firstSeed: number): Promise<Result> {
  const follower = silentFollower(shell);
  const seeds = { firstSeed, runs: commandRuns };
  return gradeStages(lab, null, (check) => gradeCommand(command, check, seeds, follower), follower);
}

function cellOf({ number, title, checks }: Lab, result: Result | Trials): Cell {
  const fail = (text: string): Cell => ({ lab: number, isPassed: false, text });
  if ("problem" in result) return fail(`${result.place ?? ""} ${result.problem}`.trim());
  const { failure } = result;
  if (failure === null) return { lab: number, isPassed: true, text: title };
  const name = checks.find(({ check }) => check === failure.check)?.name;
  return fail(`${title}: ${name}: ${failure.problem} (${failure.found})`);
}
