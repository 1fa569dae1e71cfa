/** Draws a run as SVG: time runs to the right, with the faults above, a lane for each board and one for each client. */

import { count, seconds } from "../../base/words.ts";
import type { Contradiction, Operation } from "../../check/index.ts";
import type { Stall } from "../analysis/availability.ts";
import type { BoardSpan, Chronicle, FaultSpan } from "../analysis/chronicle.ts";
import { type ConcludedRun, lostAnswersOf } from "../analysis/conclude.ts";
import type { Lane } from "../services/findings.ts";
import { faultLabel } from "./fault-words.ts";
import { type Markup, markup } from "./markup.ts";
import { axis, rounded, type Scale } from "./time-axis.ts";

/** Sizes in the drawing's own units, which are pixels on a wide page. */
const width = 1160;
const gutter = 84;
const right = 14;
const faultRow = 20;
const boardLane = 24;
const serviceLane = 16;
const clientLane = 13;
/** Lost answers within this width share a box, which would otherwise be filled by their outlines. */
const lostStep = 8;
const gap = 5;
const axisHeight = 26;
const labelUnit = 6.4;
const faultRowsMax = 6;

/** Draws the timeline, as wide as the page. All elements have tooltips. */
export function timelineSvg(run: ConcludedRun): Markup {
  const { chronicle, history, stalls, contradiction } = run;
  const endUs = Math.max(chronicle.endUs, 1);
  const scale: Scale = { endUs, x: (us) => rounded(gutter + (us / endUs) * (width - gutter - right)) };
  const rows = layFaults(chronicle.faults, scale);
  const rowCount = Math.min(faultRowsMax, Math.max(0, ...rows.map(({ row }) => row + 1)));
  const clients = clientsOf(history.operations);
  const lost = new Set(lostAnswersOf(run));
  const boardsTop = rowCount * faultRow + gap * 2;
  const serviceLanes = run.services.flatMap(({ lanes }) => lanes);
  const servicesTop = boardsTop + chronicle.lanes.size * (boardLane + gap) + gap;
  const clientsTop = servicesTop + serviceLanes.length * (serviceLane + gap) + gap * 2;
  const bottom = clientsTop + clients.length * clientLane + gap;
  return markup`<svg class="timeline" viewBox="0 0 ${width} ${bottom + axisHeight}" role="img" aria-label="Timeline of the run">
${patterns}
${axis(scale, boardsTop - gap, bottom)}
${rows.filter(({ row }) => row < faultRowsMax).map((fault) => faultMark(fault, scale, bottom))}
${[...chronicle.lanes].map(([name, spans], at) => boardLaneOf(name, spans, boardsTop + at * (boardLane + gap), scale))}
${serviceLanes.map((lane, at) => serviceLaneOf(lane, servicesTop + at * (serviceLane + gap), scale))}
${stalls.map((stall) => stallMark(stall, clientsTop - gap, bottom, scale))}
${clients.map(([name, operations], at) => clientLaneOf(name, operations, lost, clientsTop + at * clientLane, scale))}
${contradiction === null ? null : wrongMark(contradiction, { boards: [...chronicle.lanes.keys()], boardsTop, bottom }, scale)}
</svg>`;
}

const patterns = markup`<defs><pattern id="cut" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><rect class="cut-line" width="2.5" height="7"/></pattern></defs>`;

type LaidFault = { readonly span: FaultSpan; readonly row: number; readonly label: string };

/** Places each fault in the first row with room for its label. */
function layFaults(faults: readonly FaultSpan[], { x }: Scale): readonly LaidFault[] {
  const ends: number[] = [];
  return faults.map((span) => {
    const label = faultLabel(span.fault, span.targets);
    const labelWidth = 10 + label.length * labelUnit;
    const end = Math.max(x(span.toUs), x(span.fromUs) + labelWidth);
    // A label that would exceed the drawing is aligned with its right edge.
    const start = end > width ? Math.min(x(span.fromUs), width - labelWidth) : x(span.fromUs);
    let row = ends.findIndex((taken) => taken <= start);
    if (row === -1) row = ends.length;
    ends[row] = end + 4;
    return { span, row, label };
  });
}

function faultMark({ span, row, label }: LaidFault, { x }: Scale, bottom: number): Markup {
  const from = x(span.fromUs);
  const wide = Math.max(1.5, rounded(x(span.toUs) - from));
  const top = row * faultRow;
  const time = span.toUs > span.fromUs ? `${seconds(span.fromUs)} to ${seconds(span.toUs)}` : seconds(span.fromUs);
  const flip = from + 8 + label.length * labelUnit > width;
  return markup`<g class="fault"><title>${label}, ${time}</title>
<rect class="shade" x="${from}" y="${top}" width="${wide}" height="${bottom - top}"/>
<rect class="bar" x="${from}" y="${top}" width="${wide}" height="${faultRow - 4}" rx="2"/>
<text x="${flip ? width - 4 : from + 5}" y="${top + 12}"${flip ? anchorEnd : null}>${label}</text></g>`;
}

const anchorEnd = markup` text-anchor="end"`;

function boardLaneOf(name: string, spans: readonly BoardSpan[], top: number, { x }: Scale): Markup {
  const drawn = spans.map((span) => {
    const from = x(span.fromUs);
    const wide = rounded(x(span.toUs) - from);
    const title = `${name}: ${stateInWords(span)}, ${seconds(span.fromUs)} to ${seconds(span.toUs)}`;
    const box = markup`x="${from}" y="${top}" width="${Math.max(wide, narrowest(span))}" height="${boardLane}"`;
    const term = span.state === "leader" && wide > 56 ? termLabel(span.term, from + 8, top) : null;
    const cut = span.isCutOff && span.state !== "down" ? markup`<rect class="cut" ${box}/>` : null;
    return markup`<g><title>${title}</title><rect class="state ${span.state}${span.isCutOff ? " cut-off" : ""}" ${box}/>${cut}${term}</g>`;
  });
  return markup`<g class="lane"><text class="name" x="${gutter - 10}" y="${top + 16}">${name}</text>${drawn}</g>`;
}

/** The minimal width of a span, so that short but important ones remain visible. */
function narrowest({ state }: BoardSpan): number {
  return state === "candidate" || state === "leader" ? 2 : 0.4;
}

function termLabel(term: number, x: number, top: number): Markup {
  return markup`<text class="term" x="${x}" y="${top + 16}">term ${term}</text>`;
}

function stateInWords({ state, term, isCutOff }: BoardSpan): string {
  const cut = isCutOff ? ", cut off" : "";
  switch (state) {
    case "leader":
      return `${isCutOff ? "believes that it leads" : "leads"} in term ${term}${cut}`;
    case "candidate":
      return `asks for votes${cut}`;
    case "follower":
      return `follows in term ${term}${cut}`;
    case "paused":
    case "down":
      return state;
    default:
      return state satisfies never;
  }
}

function serviceLaneOf({ name, spans }: Lane, top: number, { x }: Scale): Markup {
  const drawn = spans.map(({ label, tooltip, fromUs, toUs }) => {
    const from = x(fromUs);
    const wide = Math.max(1.5, rounded(x(toUs) - from - 1));
    const text = wide > 20 ? markup`<text x="${from + 4}" y="${top + 12}">${label}</text>` : null;
    return markup`<g><title>${tooltip}</title><rect x="${from}" y="${top}" width="${wide}" height="${serviceLane}" rx="2"/>${text}</g>`;
  });
  return markup`<g class="service"><text class="name" x="${gutter - 10}" y="${top + 12}">${name}</text>${drawn}</g>`;
}

function stallMark({ fromUs, toUs, operations }: Stall, top: number, bottom: number, { x }: Scale): Markup {
  const from = x(fromUs);
  const wide = Math.max(1.5, rounded(x(toUs) - from));
  const title = `No client got an answer for ${seconds(toUs - fromUs)}; ${count(operations, "operation")} waited.`;
  return markup`<g class="stall"><title>${title}</title><rect x="${from}" y="${top}" width="${wide}" height="${bottom - top}"/></g>`;
}

type Lanes = { readonly boards: readonly string[]; readonly boardsTop: number; readonly bottom: number };

/** A line at the time of the first wrong answer, with a cross on the lane of the board that gave it. */
function wrongMark(
  { atUs, board, process, answer }: Contradiction,
  { boards, boardsTop, bottom }: Lanes,
  { x }: Scale,
): Markup {
  const at = x(atUs);
  const lane = boards.indexOf(board ?? "");
  const middle = boardsTop + lane * (boardLane + gap) + boardLane / 2;
  const sign = markup`<circle cx="${at}" cy="${middle}" r="8"/><path d="M${at - 3.5} ${middle - 3.5}l7 7m0 -7l-7 7"/>`;
  const title = `${seconds(atUs)}: ${board ?? "the cluster"} gives ${process} a wrong answer: ${answer}`;
  return markup`<g class="wrong"><title>${title}</title><line x1="${at}" x2="${at}" y1="${boardsTop - gap}" y2="${bottom}"/>${lane === -1 ? null : sign}</g>`;
}

/** The operations of each client. After an unknown outcome, a client continues as `c1.2`, `c1.3`, ... */
function clientsOf(operations: readonly Operation[]): readonly (readonly [string, readonly Operation[]])[] {
  const clients = Map.groupBy(operations, ({ process }) => process.split(".")[0] ?? process);
  return [...clients].toSorted(([one], [other]) => one.localeCompare(other, "en", { numeric: true }));
}

/**
 * Draws a tick at the end of each operation, and a bar from its start if it is long enough to be visible. A lost answer is
 * a hollow box. All operations with the same outcome share one path, without duplicates, to keep long runs small.
 */
function clientLaneOf(
  name: string,
  operations: readonly Operation[],
  lost: ReadonlySet<Operation>,
  top: number,
  { x, endUs }: Scale,
): Markup {
  const paths = { ok: "", fail: "", info: "", lost: "" };
  const drawn = new Set<string>();
  const middle = top + clientLane / 2;
  for (const operation of operations) {
    const { outcome, invokedAtUs, completedAtUs } = operation;
    const from = x(invokedAtUs);
    const to = x(completedAtUs ?? endUs);
    const bar = to - from > 1.5 ? `M${from} ${middle}H${to}` : "";
    const box = `M${to - (to % lostStep)} ${top + 2}h${lostStep - 2}v${clientLane - 4}h${2 - lostStep}z`;
    const mark = lost.has(operation) ? box : `${bar}M${to} ${top + 2}v${clientLane - 4}`;
    if (drawn.has(mark)) continue;
    drawn.add(mark);
    paths[lost.has(operation) ? "lost" : outcome] += mark;
  }
  return markup`<g class="client"><text class="name" x="${gutter - 10}" y="${top + 10}">${name}</text>
<path class="ok" d="${paths.ok}"/><path class="fail" d="${paths.fail}"/><path class="info" d="${paths.info}"/>${paths.lost === "" ? null : markup`<path class="lost" d="${paths.lost}"/>`}</g>`;
}

/** The legend of the colours. */
export function timelineLegend(run: ConcludedRun): Markup {
  const entries = [
    ["state leader", "leads"],
    ["state follower", "follows"],
    ["state candidate", "asks for votes"],
    ["state paused", "paused"],
    ["state down", "down"],
    ["state follower cut-off", "cut off from a majority"],
    ["tick ok", "ok"],
    ["tick fail", "failed"],
    ["tick info", "outcome unknown"],
    ...(lostAnswersOf(run).length === 0 ? [] : [["lost", "answered, but lost"]]),
    ["stalled", "no client gets an answer"],
    ["wrong", "a wrong answer"],
  ] as const;
  return markup`<ul class="legend">${entries.map(([look, meaning]) => markup`<li><i class="${look}"></i>${meaning}</li>`)}</ul>`;
}

/** The table of leaders with a majority. */
export function leadersTable({ leaderSpans }: Chronicle): Markup {
  if (leaderSpans.length === 0) return markup`<p>No board led a majority.</p>`;
  return markup`<table><thead><tr><th class="number">from</th><th>leader</th><th class="number">term</th><th class="number">for</th></tr></thead><tbody>${leaderSpans.map(
    ({ fromUs, toUs, board, term }) =>
      markup`<tr><td class="number">${seconds(fromUs)}</td><td>${board}</td><td class="number">${term}</td><td class="number">${seconds(toUs - fromUs)}</td></tr>`,
  )}</tbody></table>`;
}
