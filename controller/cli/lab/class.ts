/** `adrift lab --grade`: grades a whole class, with the same checks that learners see, plus new seeds. */

import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { messageOf } from "../../../device/errors.ts";
import { printable } from "../../../device/printable.ts";
import { removePath } from "../../base/file-system.ts";
import { createProgressBar } from "../../base/progress.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { bundle } from "../../labs/bundle.ts";
import type { Trials } from "../../labs/grade.ts";
import { Judge } from "../../labs/judge/judge.ts";
import type { Lab } from "../../labs/lab.ts";
import { readLabs } from "../../labs/lab-folders.ts";
import { gradeStages, type Result } from "../../labs/session.ts";
import { Workspace } from "../../labs/workspace.ts";
import { type Paint, painter } from "../../report/paint.ts";
import { gradeCommand, type LabCommand, silentFollower } from "./command-session.ts";
import { type Cell, csvOf, type Graded } from "./grades.ts";
import { findSubmissions } from "./submissions.ts";

/** The limits on the larger random cases, per lab and learner. */
export const seedsMax = 200;
const secondsMax = 20;
/** A run of processes takes up to a second, so a stage gets few random schedules. */
const commandRuns = 4;

type ClassOptions = { readonly json?: true; readonly csv?: string; readonly seed: number };

/** Grades all that can be read, and reports the rest under its name. */
export async function gradeClass(shell: Shell, given: readonly string[], options: ClassOptions): Promise<ExitStatus> {
  const { out, err, folder } = shell;
  const { json, csv, seed } = options;
  const labs = readLabs();
  const learners: Graded[] = [];
  // Grading takes minutes, so report wrong names first.
  if (csv !== undefined) writeCsv(shell, csv, null);
  const interruption = shell.noteInterruption();
  const scratch = mkdtempSync(join(tmpdir(), "adrift-class-"));
  const judge = new Judge(false);
  const bar = createProgressBar(err, "Grading");
  try {
    const submissions = given.flatMap((name) => findSubmissions(resolve(folder, name), name, labs, scratch));
    for (const each of submissions)
      if (each.problem !== null) err.write(`${printable(`${each.folder}: ${each.problem}`)}\n`);
    for (const [at, submission] of submissions.entries()) {
      const position = `${at + 1} of ${submissions.length}`;
      const cells: Cell[] = [];
      for (const { lab, path } of submission.labs) {
        const part = (at + cells.length / submission.labs.length) / submissions.length;
        const ticker = setInterval(() => bar.show(part, `${position}: ${submission.name}, lab ${lab.number}`), 250);
        cells.push(cellOf(lab, await gradeLab(shell, judge, lab, path, seed)));
        clearInterval(ticker);
        if (interruption.isRequested) break;
      }
      bar.clear();
      // Ctrl-C also ends the judge, so this learner's result would be wrong.
      if (interruption.isRequested) break;
      const graded = { ...submission, labs: cells };
      learners.push(graded);
      if (json !== true) out.write(textOf(graded, position, painter(out.isColoured)));
    }
  } finally {
    judge.close();
    removePath(scratch);
  }
  if (json === true) out.write(`${JSON.stringify({ seed, learners }, null, 2)}\n`);
  else err.write(`The larger cases are those of the seeds ${seed} to ${seed + seedsMax - 1}.\n`);
  if (csv !== undefined) writeCsv(shell, csv, learners);
  if (interruption.isRequested) return exitStatus.unknown;
  if (learners.some(({ problem }) => problem !== null)) return exitStatus.usage;
  const isPassed = learners.every((learner) => learner.labs.every((cell) => cell.isPassed));
  return isPassed ? exitStatus.done : exitStatus.failed;
}

function textOf({ name, labs, problem }: Graded, position: string, paint: Paint): string {
  const lines = labs.map(({ lab, isPassed, text }) => {
    return `  ${isPassed ? paint("green", "✓") : paint("red", "✗")} ${String(lab).padStart(2)}  ${printable(text)}\n`;
  });
  const refusal = problem === null ? "" : `  ${paint("yellow", "?")} ${printable(problem)}\n`;
  return `${paint("bold", printable(name))} ${paint("dim", `(${position})`)}\n${refusal}${lines.join("")}`;
}

/** Without learners, only checks that the file can be written. @throws {UserError} */
function writeCsv({ folder }: Shell, file: string, learners: readonly Graded[] | null): void {
  // `--csv class/*` would overwrite a learner's work.
  if (!/\.csv$/i.test(file)) throw new UserError(`The file of --csv must end with .csv, and "${file}" does not.`);
  try {
    writeFileSync(resolve(folder, file), learners === null ? "" : csvOf(learners), {
      flag: learners === null ? "a" : "w",
    });
  } catch (error) {
    throw new UserError(
      `${file} cannot be written (${messageOf(error)}). Close it in your spreadsheet, or name another.`,
    );
  }
}

/** Never throws: no learner's files may stop the grading of the others. */
async function gradeLab(shell: Shell, judge: Judge, lab: Lab, path: string, seed: number): Promise<Result | Trials> {
  try {
    const words = new Workspace(lab, path).command;
    return await (words === null
      ? gradeFolder(judge, lab, path, seed)
      : gradeByCommand(shell, lab, { words, folder: path }, seed));
  } catch (error) {
    return { problem: `It could not be graded: ${messageOf(error)}`, place: null };
  }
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
