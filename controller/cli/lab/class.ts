/** `adrift lab --grade`: grades a whole class, and prints the results. */

import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { messageOf } from "../../../device/errors.ts";
import { printable } from "../../../device/printable.ts";
import { orElse, readBytes, removePath } from "../../base/file-system.ts";
import { type Paint, painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import type { GradingOptions } from "../../course/grader/grader-setup.ts";
import type { Graded } from "../../course/grader/grades.ts";
import { findSubmissions } from "../../course/grader/submissions.ts";
import { judgeSubmissions } from "../../course/grader/verdicts.ts";
import { readLabs } from "../../course/lab-folders.ts";
import { csvOf, isCsvOfGrades } from "./csv.ts";

type ClassOptions = GradingOptions & { readonly json?: true; readonly csv?: string };

/** Grades all that can be read, and reports the rest under its name. */
export async function gradeClass(shell: Shell, given: readonly string[], options: ClassOptions): Promise<ExitStatus> {
  const { out, err, folder } = shell;
  const { json, csv, seed } = options;
  const labs = readLabs();
  const learners: Graded[] = [];
  let hasUnreadable = false;
  // Grading takes minutes, so report wrong names first.
  if (csv !== undefined) writeCsv(shell, csv, null);
  const interruption = shell.noteInterruption();
  const scratch = mkdtempSync(join(tmpdir(), "adrift-class-"));
  try {
    const submissions = findSubmissions(folder, given, labs, scratch);
    const unreadable = submissions.filter(({ problem }) => problem !== null);
    hasUnreadable = unreadable.length > 0;
    for (const each of unreadable) err.write(`${printable(`${each.folder}: ${each.problem}`)}\n`);
    for await (const graded of judgeSubmissions(shell, submissions, options)) {
      learners.push(graded);
      const position = `${learners.length} of ${submissions.length}`;
      if (json !== true) out.write(textOf(graded, position, painter(out.isColoured)));
    }
  } finally {
    removePath(scratch);
  }
  const search = { seed: seed ?? 1, isLongerSearch: seed !== undefined };
  if (json === true) out.write(`${JSON.stringify({ ...search, learners }, null, 2)}\n`);
  else if (seed !== undefined) err.write(`This was a longer search than your students have, with the seed ${seed}.\n`);
  if (csv !== undefined) writeCsv(shell, csv, learners);
  if (interruption.isRequested) return exitStatus.unknown;
  if (hasUnreadable) return exitStatus.usage;
  if (learners.some(({ problem }) => problem !== null)) return exitStatus.unknown;
  const isPassed = learners.every((learner) => learner.labs.every((cell) => cell.isPassed));
  return isPassed ? exitStatus.done : exitStatus.failed;
}

function textOf({ name, id, labs, problem, notes }: Graded, position: string, paint: Paint): string {
  // The problem names the other labs, with their causes.
  const graded = labs.filter(({ result }) => result !== "not graded");
  const lines = graded.map(({ lab, result, text, checksPassed, checks }) => {
    const start = `${String(lab).padStart(2)}  `;
    if (result === "passed") return `${paint("green", "✓")} ${start}${printable(text)}`;
    if (result === "not handed in") return `- ${start}Not handed in, unchanged: ${paint("dim", printable(text))}`;
    return `${paint("red", "✗")} ${start}${printable(text)} [${checksPassed} of ${checks} checks passed]`;
  });
  const title = `${paint("bold", printable(id === null ? name : `${name}, id ${id}`))} ${paint("dim", `(${position})`)}`;
  const refusal = problem === null ? [] : [`${paint("yellow", "?")} ${printable(problem)}`];
  return `${[title, ...refusal, ...lines, ...notes.map((note) => `Note: ${printable(note)}`)].join("\n  ")}\n`;
}

/** Without learners, only checks that the file can be written. @throws {UserError} */
function writeCsv({ folder }: Shell, file: string, learners: readonly Graded[] | null): void {
  // `--csv class/*` would overwrite a learner's work.
  if (!/\.csv$/i.test(file)) throw new UserError(`The file of --csv must end with .csv, and "${file}" does not.`);
  const path = resolve(folder, file);
  const start = orElse(() => readBytes(path, 0, 4_096).toString(), "");
  if (start !== "" && !isCsvOfGrades(start)) {
    throw new UserError(
      `--csv would overwrite ${file}, which has other content than Adrift's grades. Name another file.`,
    );
  }
  try {
    writeFileSync(path, learners === null ? "" : csvOf(learners), {
      flag: learners === null ? "a" : "w",
    });
  } catch (error) {
    throw new UserError(
      `${file} cannot be written (${messageOf(error)}). Close it in your spreadsheet, or name another.`,
    );
  }
}
