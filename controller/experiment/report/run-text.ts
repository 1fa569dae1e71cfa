/** Renders the report of a run for a terminal. */

import type { Paint } from "../../base/paint.ts";
import { alignedRows, count, seconds } from "../../base/words.ts";
import type { ConcludedRun } from "../analysis/conclude.ts";
import type { JudgedExpectation } from "../analysis/judge.ts";
import { caveats } from "./caveats.ts";
import { cutTable, type Table } from "./cut-table.ts";
import { explanationOf } from "./explanation/explanation.ts";
import { hardwareSentence, hardwareTable } from "./hardware-table.ts";
import { drawLanes } from "./lanes.ts";
import { storyOf } from "./story.ts";
import { explanationLines, type Layout, outcomesText, storyLines, verdictWord, wrapped } from "./text.ts";

/** The lanes, the story and the verdict. */
export function runText(run: ConcludedRun, layout: Layout): string {
  const { paint, columns } = layout;
  return [
    ...drawLanes(run, columns, paint),
    "",
    ...storyLines(storyOf(run), run.chronicle.endUs, layout),
    "",
    ...verdictLines(run, layout),
    "",
  ].join("\n");
}

function verdictLines(concluded: ConcludedRun, { columns, paint }: Layout): readonly string[] {
  const { judgement, check, run, history, cuts, waits, machine } = concluded;
  const { statistics } = check;
  const word = verdictWord(judgement.verdict, paint);
  const stalled = machine.lostUs > 0 && judgement.verdict !== "valid" ? `${machine.sentence} ` : "";
  const summary =
    `${stalled}${count(history.operations.length, "operation")} of clients: ${outcomesText(statistics)}; ` +
    `${count(run.elections, "election")}.`;
  const lines = [
    ...wrapped(summary, columns - judgement.verdict.length - 3).map((line, at) =>
      at === 0 ? `${word}  ${line}` : `${" ".repeat(judgement.verdict.length + 2)}${line}`,
    ),
    "",
    ...expectationLines(judgement.expectations, columns, paint),
    ...judgement.findings.flatMap(({ by, detail, atUs }) => [
      `${paint("red", "✗")} ${by}${atUs === null ? "" : ` (at ${seconds(atUs)})`}`,
      ...wrapped(detail, columns - 5).map((line) => `    ${line}`),
    ]),
  ];
  const figures = concluded.services.flatMap(({ figures = [] }) => figures.map(({ label, text }) => [label, text]));
  if (figures.length > 0) lines.push("", ...alignedRows(figures).map((line) => `  ${line}`));
  if (run.kind !== "simulated") lines.push(...tableLines(cutTable(cuts), "more cut", paint));
  lines.push(...tableLines(hardwareTable(waits), "more step", paint));
  if (waits.length > 0) lines.push("", ...wrapped(hardwareSentence(waits), columns - 1));
  for (const caveat of caveats(concluded)) lines.push("", ...wrapped(caveat, columns - 1));
  if (run.interrupted) lines.push(`The run was stopped after ${seconds(run.durationUs)}: this report is incomplete.`);
  if (check.verdict === "invalid") lines.push("", ...check.diagram.split("\n").map((line) => `  ${line}`));
  return [...lines, ...explanationLines(explanationOf(concluded), columns)];
}

function expectationLines(
  expectations: readonly JudgedExpectation[],
  columns: number,
  paint: Paint,
): readonly string[] {
  const width = Math.max(0, ...expectations.map(({ expects }) => expects.length));
  return expectations.flatMap(({ expects, met, detail }) => {
    const mark = met === null ? paint("yellow", "?") : met ? paint("green", "✓") : paint("red", "✗");
    return wrapped(detail, Math.max(24, columns - width - 5)).map((part, at) =>
      at === 0
        ? `${mark} ${expects.padEnd(width)}  ${paint("dim", part)}`
        : `${" ".repeat(width + 4)}${paint("dim", part)}`,
    );
  });
}

/** The maximum number of rows shown; the HTML report has all of them. */
const rowsMax = 12;

function tableLines({ headings, rows: all }: Table, moreRow: string, paint: Paint): readonly string[] {
  if (all.length === 0) return [];
  const rows = all.slice(0, rowsMax);
  const lines = alignedRows([headings, ...rows]).map((line) => `  ${line}`);
  const rest = all.length - rowsMax;
  const more = rest > 0 ? [`  ... and ${count(rest, moreRow)} in report.html.`] : [];
  return ["", ...lines.map((line, at) => (at === 0 ? paint("dim", line) : line)), ...more];
}
