/** The results of a class as a table for a spreadsheet. */

import { printable } from "../../../device/printable.ts";
import type { Graded } from "../../course/grader/grades.ts";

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

/** Whether a text begins with the head of `csvOf`, without columns that a teacher has added. */
export function isCsvOfGrades(text: string): boolean {
  return /^\ufeff?name,passed(?:,(?:source|problem|id|notes|(?:lab|result|checks|reason) \d+))*\r?\n/.test(text);
}

/** What a spreadsheet may take for a formula, a number, a truth value or a date such as `May 5`. */
const convertible = /^(?:\P{L}|(?:true|false)\s*$|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)\p{L}*\W*\d)/iu;

/** An apostrophe keeps a cell text. Some spreadsheets also begin a cell after each semicolon, whatever the quotes. */
function asText(text: string): string {
  const safe = printable(text.replaceAll(/\s/g, " ")).replaceAll(/;(?=[\s"]*[-=+@])/g, ";'");
  return `"${convertible.test(safe) ? "'" : ""}${safe.replaceAll('"', '""')}"`;
}
