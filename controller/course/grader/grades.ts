/** The results of a class, and their table for a spreadsheet. */

import { groupBy } from "../../../device/lists.ts";
import { printable } from "../../../device/printable.ts";
import type { Submission } from "./submissions.ts";

/** One learner's result in one lab. */
export type Verdict = {
  readonly lab: number;
  readonly isPassed: boolean;
  readonly result: "passed" | "failed" | "not graded" | "not handed in";
  /** The line for the terminal. */
  readonly text: string;
  /** Checks run in their order, up to the first that fails. */
  readonly checksPassed: number;
  readonly checks: number;
  /** Why it failed or was not graded, in one line; `null` if it passed. */
  readonly reason: string | null;
  /** The version that was graded. */
  readonly source: string;
};

/** One learner's results. `isConfined` is false if they were graded without the sandbox. */
export type Graded = Omit<Submission, "labs"> & { readonly labs: readonly Verdict[]; readonly isConfined: boolean };

/** The best version of a lab counts, because exports lose the files' dates. */
export function gradedOf(submission: Submission, verdicts: readonly Verdict[], isConfined: boolean): Graded {
  // A version that was not graded may be better than any that failed.
  const rankOf = ({ result, checksPassed, checks }: Verdict) =>
    ({ passed: Infinity, "not graded": checks, failed: checksPassed, "not handed in": -1 })[result];
  const notes = [...submission.notes];
  const labs = Array.from(groupBy(verdicts, ({ lab }) => lab).values(), (own) => {
    const best = own.reduce((a, b) => (rankOf(b) > rankOf(a) ? b : a));
    if (own.length > 1) notes.push(`Lab ${best.lab} is there ${own.length} times. The best counts: ${best.source}.`);
    return best;
  });
  if (!isConfined && labs.length > 0) notes.push("Graded without confinement.");
  const ungraded = labs.filter(({ result }) => result === "not graded");
  const causes = Array.from(
    groupBy(ungraded, ({ reason }) => reason),
    ([reason, own]) => `Not graded (lab ${own.map(({ lab }) => lab).join(", ")}): ${reason}`,
  );
  const problem = [submission.problem ?? [], causes].flat().join(" ") || null;
  return { ...submission, problem, labs, notes, isConfined };
}

/** A row for each learner, and a column for each lab that any has begun. The first character makes Excel read UTF-8. */
export function csvOf(learners: readonly Graded[]): string {
  const numbers = [...new Set(learners.flatMap(({ labs }) => labs.map(({ lab }) => lab)))].sort((a, b) => a - b);
  const rows = learners.map(({ name, folder, id, labs, absentLabs, problem, notes }) => {
    const graded = labs.filter(({ result }) => result !== "not graded");
    const results = new Map(graded.map(({ lab, isPassed }) => [lab, isPassed ? "passed" : "failed"]));
    const passed = labs.filter(({ isPassed }) => isPassed).length;
    return [
      asText(name),
      passed,
      ...numbers.map((lab) => results.get(lab) ?? ""),
      asText(folder),
      asText(problem ?? ""),
      // A lookup in the platform's own table needs the number. Spreadsheets keep 15 digits.
      /^[1-9]\d{0,14}$/.test(id ?? "") ? id : asText(id ?? ""),
      asText(notes.join(" ")),
      ...numbers.flatMap((number) => {
        const cell = labs.find(({ lab }) => lab === number);
        if (cell === undefined) return [absentLabs.includes(number) ? "not handed in" : "unreadable", "", ""];
        return [cell.result, `${cell.checksPassed} of ${cell.checks}`, asText(cell.reason ?? "")];
      }),
    ];
  });
  const details = numbers.flatMap((lab) => [`result ${lab}`, `checks ${lab}`, `reason ${lab}`]);
  const labColumns = numbers.map((lab) => `lab ${lab}`);
  const head = ["name", "passed", ...labColumns, "source", "problem", "id", "notes", ...details];
  return `\ufeff${[head, ...rows].map((row) => `${row.join(",")}\r\n`).join("")}`;
}

/** What a spreadsheet may take for a formula, a number, a truth value or a date such as `May 5`. */
const convertible = /^(?:\P{L}|(?:true|false)\s*$|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)\p{L}*\W*\d)/iu;

/** An apostrophe keeps a cell text. Some spreadsheets also begin a cell after each semicolon, whatever the quotes. */
function asText(text: string): string {
  const safe = printable(text.replaceAll(/\s/g, " ")).replaceAll(/;(?=[\s"]*[-=+@])/g, ";'");
  return `"${convertible.test(safe) ? "'" : ""}${safe.replaceAll('"', '""')}"`;
}
