/** Renders the report of a run for a terminal. */

import { printable } from "../../device/printable.ts";
import type { ConcludedRun } from "../analysis/conclude.ts";
import type { JudgedExpectation } from "../analysis/judge.ts";
import { type FailureExplanation, sentencesOf } from "../base/failure-explanation.ts";
import type { StoryLine } from "../base/story-line.ts";
import { alignedRows, count, grouped, seconds } from "../base/words.ts";
import { caveats } from "./caveats.ts";
import { cutTable, type Table } from "./cut-table.ts";
import { explanationOf } from "./explanation/explanation.ts";
import { hardwareSentence, hardwareTable } from "./hardware-table.ts";
import { drawLanes } from "./lanes.ts";
import type { Colour, Paint } from "./paint.ts";
import { storyOf } from "./story.ts";

/** The layout of a report. */
export type Layout = {
  readonly columns: number;
  readonly paint: Paint;
  /** The maximum number of story lines; the HTML report shows more. */
  readonly linesMax: number;
};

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

/** The first lines of a story, and those about what went wrong. */
export function storyLines(
  story: readonly StoryLine[],
  endUs: number,
  { columns, paint, linesMax }: Layout,
): readonly string[] {
  const width = seconds(endUs).length + 2;
  const isShown = ({ kind }: StoryLine, at: number): boolean => at < linesMax || kind === "wrong";
  const shown = story.filter(isShown);
  const lines = shown.flatMap((line) => storyLine(line, width, columns, paint));
  const rest = story.length - shown.length;
  return rest > 0 ? [...lines, `${" ".repeat(width)}... and ${count(rest, "more line")} in report.html.`] : lines;
}

const storyColours: { readonly [Kind in StoryLine["kind"]]: Colour | null } = {
  fault: "red",
  heal: "green",
  elected: "bold",
  board: null,
  clients: "cyan",
  wrong: "red",
};

function storyLine({ atUs, kind, text }: StoryLine, width: number, columns: number, paint: Paint): readonly string[] {
  const colour = storyColours[kind];
  return wrapped(text, columns - width - 3).map((part, at) => {
    const time = at === 0 ? paint("dim", seconds(atUs).padStart(width)) : " ".repeat(width);
    return `${time}  ${colour === null ? part : paint(colour, part)}`;
  });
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

/** An empty line and the numbered sentences; no line without an explanation. */
export function explanationLines(explanation: FailureExplanation | null, columns: number): readonly string[] {
  if (explanation === null) return [];
  const lines = sentencesOf(explanation).flatMap(({ text }, place) =>
    wrapped(text, columns - 6).map((part, at) => (at === 0 ? `  ${place + 1}. ${part}` : `     ${part}`)),
  );
  return ["", ...lines];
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

/** The counts of each outcome. Omits `fail` and `info` if they are 0. */
export function outcomesText({ ok, fail, info }: Readonly<Record<"ok" | "fail" | "info", number>>): string {
  const failed = fail === 0 ? "" : `, ${grouped(fail)} failed`;
  return `${grouped(ok)} ok${failed}${info === 0 ? "" : `, ${grouped(info)} of unknown outcome`}`;
}

/** The verdict in capitals and colour. */
export function verdictWord(verdict: "valid" | "invalid" | "unknown", paint: Paint): string {
  const colour = { valid: "green", invalid: "red", unknown: "yellow" } as const;
  return paint("bold", paint(colour[verdict], verdict.toUpperCase()));
}

/** Breaks a text between words into lines of at most `width` characters. */
export function wrapped(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  let line = "";
  // Keep a number and its unit together, and a quoted command, which the user may copy.
  const joined = printable(text).replaceAll(/"(npx |node )?[^\s"]*adrift(\.mjs)? [^"]*"/g, (all) =>
    all.replaceAll(" ", "\0"),
  );
  for (const word of joined.split(/ (?!s[.,;:]?(?: |$))/).map((each) => each.replaceAll("\0", " "))) {
    if (line !== "" && line.length + 1 + word.length > width) {
      lines.push(line);
      line = word;
    } else line = line === "" ? word : `${line} ${word}`;
  }
  return [...lines, line];
}
