/** The results of a class, and their table for a spreadsheet. */

import { printable } from "../../../device/printable.ts";
import type { Submission } from "./submissions.ts";

/** One learner's result in one lab. */
export type Cell = { readonly lab: number; readonly isPassed: boolean; readonly text: string };

/** One learner's results. */
export type Graded = Omit<Submission, "labs"> & { readonly labs: readonly Cell[] };

/** A row for each learner, and a column for each lab that any has begun. The first character makes Excel read UTF-8. */
export function csvOf(learners: readonly Graded[]): string {
  const numbers = [...new Set(learners.flatMap(({ labs }) => labs.map(({ lab }) => lab)))].sort((a, b) => a - b);
  const rows = learners.map(({ name, folder, labs, problem }) => {
    const results = new Map(labs.map(({ lab, isPassed }) => [lab, isPassed ? "passed" : "failed"]));
    const passed = labs.filter(({ isPassed }) => isPassed).length;
    return [
      asText(name),
      passed,
      ...numbers.map((lab) => results.get(lab) ?? ""),
      asText(folder),
      asText(problem ?? ""),
    ];
  });
  const head = ["name", "passed", ...numbers.map((lab) => `lab ${lab}`), "source", "problem"];
  return `\ufeff${[head, ...rows].map((row) => `${row.join(",")}\r\n`).join("")}`;
}

/** What a spreadsheet may take for a formula, a number, a truth value or a date such as `May 5`. */
const convertible = /^(?:\P{L}|(?:true|false)\s*$|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)\p{L}*\W*\d)/iu;

/** An apostrophe keeps a cell text. Some spreadsheets also begin a cell after each semicolon, whatever the quotes. */
function asText(text: string): string {
  const safe = printable(text.replaceAll(/\s/g, " ")).replaceAll(/;(?=[\s"]*[-=+@])/g, ";'");
  return `"${convertible.test(safe) ? "'" : ""}${safe.replaceAll('"', '""')}"`;
}
