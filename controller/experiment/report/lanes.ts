/** Draws a run as text lanes: time runs to the right, with one line for each board and one for the clients' answers. */

import type { Colour, Paint } from "../../base/paint.ts";
import type { Operation } from "../../check/history/operations.ts";
import type { BoardSpan, Chronicle } from "../analysis/chronicle.ts";
import { type ConcludedRun, lostAnswersOf } from "../analysis/conclude.ts";
import type { LaneSpan } from "../services/findings.ts";
import { faultLabel } from "./fault-words.ts";

type Mark = { readonly sign: string; readonly colour: Colour; readonly meaning: string };

const marks = {
  wrong: { sign: "✗", colour: "red", meaning: "wrong answer" },
  broken: { sign: "✗", colour: "red", meaning: "breaks an invariant" },
  leader: { sign: "█", colour: "green", meaning: "leads" },
  cutOffLeader: { sign: "▒", colour: "yellow", meaning: "believes it leads" },
  candidate: { sign: "?", colour: "magenta", meaning: "asks for votes" },
  follower: { sign: "─", colour: "blue", meaning: "follows" },
  cutOff: { sign: "╌", colour: "red", meaning: "cut off" },
  paused: { sign: "=", colour: "yellow", meaning: "paused" },
  down: { sign: " ", colour: "dim", meaning: "down" },
} as const satisfies Record<string, Mark>;

type MarkName = keyof typeof marks;

/** When a cell covers several marks, the first of these is shown: rare ones matter more. */
const precedence: readonly MarkName[] = [
  "wrong",
  "broken",
  "candidate",
  "cutOffLeader",
  "leader",
  "cutOff",
  "paused",
  "down",
  "follower",
];

const answerSigns = " ▁▂▃▄▅▆▇█";

/** The parts of a run that are drawn. */
export type Drawn = Pick<ConcludedRun, "chronicle" | "history" | "contradiction" | "services">;

/** What is drawn, of our boards or of a learner's Raft. */
export type Timeline = Pick<Chronicle, "lanes" | "endUs"> & {
  readonly faults: readonly { readonly label: string; readonly fromUs: number; readonly toUs: number }[];
  readonly serviceLanes: ConcludedRun["services"][number]["lanes"];
  readonly answers: readonly Answer[];
  readonly lost: readonly Answer[];
  /** Where the run went wrong. */
  readonly wrong: { readonly board: string | null; readonly atUs: number; readonly mark: "wrong" | "broken" } | null;
};

type Answer = Pick<Operation, "outcome" | "completedAtUs">;

/** Draws the lanes of a run in at most `columns` columns. */
export function drawLanes(run: Drawn, columns: number, paint: Paint): readonly string[] {
  const { chronicle, contradiction, history, services } = run;
  const timeline: Timeline = {
    lanes: chronicle.lanes,
    endUs: chronicle.endUs,
    faults: chronicle.faults.map(({ fault, targets, fromUs, toUs }) => ({
      label: faultLabel(fault, targets),
      fromUs,
      toUs,
    })),
    serviceLanes: services.flatMap(({ lanes }) => lanes),
    answers: history.operations,
    lost: lostAnswersOf(run),
    wrong: contradiction && { board: contradiction.board, atUs: contradiction.atUs, mark: "wrong" },
  };
  return drawTimeline(timeline, columns, paint);
}

/** Draws a timeline in at most `columns` columns. */
export function drawTimeline(timeline: Timeline, columns: number, paint: Paint): readonly string[] {
  const { serviceLanes, lost, wrong } = timeline;
  const names = [...timeline.lanes.keys(), ...serviceLanes.map(({ name }) => name)];
  const labelWidth = Math.max("answers".length, ...names.map((name) => name.length)) + 2;
  const cells = Math.max(20, Math.min(columns - labelWidth - 1, cellsMax));
  const cellUs = Math.max(1, Math.ceil(timeline.endUs / cells));
  const line = (label: string, text: string): string => `${label.padEnd(labelWidth)}${text}`.trimEnd();

  const seen = new Set<MarkName>();
  const lanes = [...timeline.lanes].map(([name, spans]) => {
    const names = [...cellsOf(spans, cells, cellUs)];
    if (wrong?.board === name) names[Math.min(cells - 1, Math.floor(wrong.atUs / cellUs))] = wrong.mark;
    for (const mark of names) seen.add(mark);
    return line(name, withTerms(names, spans, cellUs, paint));
  });
  const legend = precedence
    .toReversed()
    .filter((name) => seen.has(name) && name !== "down")
    .map((name) => marks[name]);
  return [
    ...faultRows(timeline, cells, cellUs).map((row) => line("", paint("red", row))),
    ...lanes,
    ...serviceLanes.map(({ name, spans }) => line(name, paint("cyan", serviceRow(spans, cells, cellUs)))),
    line("answers", paint("cyan", answersOf(timeline.answers, cells, cellUs))),
    ...(lost.length === 0 ? [] : [line("lost", paint("red", answersOf(lost, cells, cellUs).replaceAll(/\S/g, "□")))]),
    line("", paint("dim", axisOf(cells, cellUs))),
    ...legendRows(legend, cells, paint).map((row) => line("", row)),
  ];
}

/** The legend, in as many rows as it needs. */
function legendRows(legend: readonly Mark[], cells: number, paint: Paint): readonly string[] {
  const rows: { width: number; readonly marks: string[] }[] = [];
  for (const { sign, colour, meaning } of legend) {
    const width = meaning.length + 5;
    const last = rows.at(-1);
    const row = last === undefined || last.width + width > cells + 3 ? { width: 0, marks: [] } : last;
    if (row !== last) rows.push(row);
    row.width += width;
    row.marks.push(`${paint(colour, sign)} ${meaning}`);
  }
  return rows.map(({ marks }) => marks.join("   "));
}

/** In wider lanes, simultaneous events are hard to find. */
const cellsMax = 160;

/** The mark of each cell of a lane. */
function cellsOf(spans: readonly BoardSpan[], cells: number, cellUs: number): readonly MarkName[] {
  let first = 0;
  return Array.from({ length: cells }, (_, cell) => {
    const fromUs = cell * cellUs;
    const toUs = fromUs + cellUs;
    while (first < spans.length && (spans[first]?.toUs ?? 0) <= fromUs) first += 1;
    const shown = new Set<MarkName>();
    for (let at = first; at < spans.length; at += 1) {
      const span = spans[at];
      if (span === undefined || span.fromUs >= toUs) break;
      shown.add(markOf(span));
    }
    return precedence.find((name) => shown.has(name)) ?? "down";
  });
}

function markOf({ state, isCutOff }: BoardSpan): MarkName {
  switch (state) {
    case "leader":
      return isCutOff ? "cutOffLeader" : "leader";
    case "candidate":
      return isCutOff ? "cutOff" : "candidate";
    case "follower":
      return isCutOff ? "cutOff" : "follower";
    case "paused":
    case "down":
      return state;
    default:
      return state satisfies never;
  }
}

/** Adds the term where a board begins to lead, if there is room. */
function withTerms(names: readonly MarkName[], spans: readonly BoardSpan[], cellUs: number, paint: Paint): string {
  const signs: string[] = names.map((name) => marks[name].sign);
  for (const { state, term, fromUs, isCutOff } of spans) {
    const text = ` term ${term} `;
    const start = Math.ceil(fromUs / cellUs) + 1;
    // Real servers report no terms.
    if (state !== "leader" || isCutOff || term === 0) continue;
    if (!names.slice(start - 1, start + text.length + 1).every((name) => name === "leader")) continue;
    if (start + text.length < signs.length) signs.splice(start, text.length, ...text);
  }
  let painted = "";
  for (let at = 0; at < names.length;) {
    let end = at + 1;
    while (end < names.length && names[end] === names[at]) end += 1;
    painted += paint(marks[names[at] ?? "down"].colour, signs.slice(at, end).join(""));
    at = end;
  }
  return painted;
}

/** The number of successful operations in each cell as bars, relative to the busiest cell. */
function answersOf(operations: readonly Answer[], cells: number, cellUs: number): string {
  const counts = new Array<number>(cells).fill(0);
  for (const { outcome, completedAtUs } of operations) {
    if (outcome !== "ok" || completedAtUs === null) continue;
    const cell = Math.min(cells - 1, Math.floor(completedAtUs / cellUs));
    counts[cell] = (counts[cell] ?? 0) + 1;
  }
  const most = counts.reduce((one, other) => Math.max(one, other), 1);
  return counts.map((count) => answerSigns[Math.ceil((count / most) * (answerSigns.length - 1))] ?? " ").join("");
}

/** The lane of a service: each span begins with its label. */
function serviceRow(spans: readonly LaneSpan[], cells: number, cellUs: number): string {
  const row = new Array<string>(cells).fill(" ");
  for (const { label, fromUs, toUs } of spans) {
    const start = Math.floor(fromUs / cellUs);
    const width = Math.max(1, Math.min(Math.ceil(toUs / cellUs), cells) - start);
    row.splice(start, width, ...label.padEnd(width, "─").slice(0, width));
  }
  return row.join("");
}

/** The faults above the lanes: a labelled bracket over the time in which each is active. */
function faultRows({ faults }: Timeline, cells: number, cellUs: number): readonly string[] {
  const rows: string[] = [];
  for (const { label, fromUs, toUs } of faults) {
    const start = Math.min(Math.floor(fromUs / cellUs), cells - 1);
    const width = Math.max(1, Math.min(Math.ceil(toUs / cellUs), cells) - start);
    const bar = width < label.length + 4 ? `├${label} ` : `├─${label}${"─".repeat(width - label.length - 3)}┤`;
    const free = rows.findIndex((text) => text.length <= start);
    const row = free === -1 ? rows.length : free;
    if (row < faultRowsMax) rows[row] = ((rows[row] ?? "").padEnd(start) + bar).slice(0, cells);
  }
  return rows;
}

const faultRowsMax = 4;

/** Labels in seconds, at most one for every ten columns. */
function axisOf(cells: number, cellUs: number): string {
  const steps = [0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200];
  const stepUs = (steps.find((step) => (step * 1_000_000) / cellUs >= 10) ?? 14_400) * 1_000_000;
  let axis = "";
  for (let atUs = 0; ; atUs += stepUs) {
    const cell = Math.floor(atUs / cellUs);
    const label = `${atUs / 1_000_000} s`;
    if (cell + label.length > cells) return axis;
    axis = axis.padEnd(cell) + label;
  }
}
