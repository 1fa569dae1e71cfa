/** Draws the whole run in miniature, with a frame around the visible period, and a line for each other branch. */

import { font, strokeLine } from "../../diagram/sheet.ts";
import type { Film, FilmSpan } from "../../film/film.ts";
import { type Branch, partedUs, storedEndUs } from "../branch.ts";
import { colourOf, type Theme } from "../theme.ts";
import { ticksOf } from "../time.ts";
import type { Disconnection } from "./disconnections.ts";

export type OverviewView = {
  readonly film: Film;
  readonly boards: readonly string[];
  readonly disconnections: readonly Disconnection[];
  readonly branches: readonly Branch[];
  readonly current: number;
  readonly nowUs: number;
  readonly spanUs: number;
  /** Where the overview ends, if the run is longer. */
  readonly untilUs?: number | undefined;
  readonly width: number;
  readonly height: number;
  readonly theme: Theme;
};

const rowsTop = 8;
const rowsHeight = 28;
const branchesTop = 38;
const branchHeight = 5;
const branchesMax = 2;
const futureAlpha = 0.4;

/** The period that the overview shows: the whole film, and at least the whole experiment. */
export function overviewPeriod({
  film,
  branches,
  current,
  untilUs,
}: Pick<OverviewView, "film" | "branches" | "current" | "untilUs">) {
  const { fromUs, summary } = film;
  const wholeUs = Math.max(branches[current]?.run.experiment.durationUs ?? 0, summary.endUs);
  return { fromUs, toUs: Math.min(wholeUs, untilUs ?? wholeUs) };
}

export function drawOverview(canvas: CanvasRenderingContext2D, view: OverviewView): void {
  const { film, boards, disconnections, nowUs, spanUs, width, height, theme } = view;
  const { fromUs: startUs, toUs: stopUs } = overviewPeriod(view);
  const x = (atUs: number): number => Math.max(0, ((atUs - startUs) / (stopUs - startUs)) * width);
  const step = rowsHeight / Math.max(1, boards.length);
  canvas.clearRect(0, 0, width, height);
  for (const [place, name] of boards.entries()) {
    drawRow(canvas, view, film.spansOf(name), rowsTop + step * (place + 0.5), x);
  }
  canvas.fillStyle = theme.cut;
  for (const { after, fromUs, toUs } of disconnections) {
    canvas.globalAlpha = fromUs > nowUs ? futureAlpha : 1;
    const length = Math.max(2, x(toUs ?? film.summary.endUs) - x(fromUs));
    canvas.fillRect(x(fromUs), rowsTop + step * (after + 1) - 1, length, 2);
  }
  canvas.globalAlpha = 1;
  drawBranches(canvas, view, x);
  canvas.strokeStyle = theme.ink;
  canvas.lineWidth = 1.5;
  const shown = view.branches[view.current];
  const end = shown === undefined ? width : x(storedEndUs(shown));
  if (end < width) strokeLine(canvas, { x: end, y: 0 }, { x: end, y: rowsHeight + 14 });
  const left = Math.max(0, x(nowUs - spanUs));
  canvas.strokeRect(left, 2, x(nowUs) - left, rowsHeight + 10);
  canvas.fillStyle = theme.ink;
  canvas.fillRect(x(nowUs) - 2, 0, 5, rowsHeight + 14);
  canvas.font = font(13, 420);
  canvas.fillStyle = theme["ink-2"];
  for (const { atUs, label } of ticksOf(startUs, stopUs, width)) {
    canvas.textAlign = atUs === startUs ? "left" : "center";
    canvas.fillText(label, Math.min(x(atUs), width - 14), height - 2);
  }
}

function drawRow(
  canvas: CanvasRenderingContext2D,
  { film, nowUs, theme }: OverviewView,
  spans: readonly FilmSpan[],
  y: number,
  x: (atUs: number) => number,
): void {
  for (const { state, term, fromUs, toUs } of spans) {
    if (state === "down") continue;
    const height = state === "leader" ? 6 : 2;
    canvas.fillStyle = colourOf(term, theme);
    const endUs = toUs ?? film.summary.endUs;
    const rect = (from: number, to: number, alpha: number): void => {
      if (to <= from) return;
      canvas.globalAlpha = alpha;
      canvas.fillRect(x(from), y - height / 2, Math.min(x(to), canvas.canvas.width) - x(from), height);
    };
    rect(fromUs, Math.min(endUs, nowUs), 1);
    rect(Math.max(fromUs, nowUs), endUs, futureAlpha);
  }
  canvas.globalAlpha = 1;
}

/** The latest other branches are lines below, which start where the user acted. */
function drawBranches(canvas: CanvasRenderingContext2D, view: OverviewView, x: (atUs: number) => number): void {
  const { branches, current, theme, width } = view;
  const shown = branches[current];
  if (shown === undefined) return;
  const others = branches.filter((each) => each !== shown).slice(-branchesMax);
  for (const [line, branch] of others.entries()) {
    const y = branchesTop + line * branchHeight;
    const partUs = partedUs(branch, shown);
    const { boards, endUs } = branch.film.summary;
    for (const { state, term, fromUs, toUs } of boards.flat()) {
      const [from, to] = [x(Math.max(fromUs, partUs)), Math.min(width, x(toUs ?? endUs))];
      if (state !== "leader" || to <= from) continue;
      canvas.fillStyle = colourOf(term, theme);
      canvas.fillRect(from, y, to - from, branchHeight - 2);
    }
    canvas.strokeStyle = theme["ink-3"];
    strokeLine(canvas, { x: x(partUs), y: rowsTop + rowsHeight }, { x: x(partUs), y: y + branchHeight / 2 });
  }
}
