/** Draws all that a diagram's data has up to the present, with as many labels as fit. */

import { along, type Box } from "../cluster-view/geometry.ts";
import { colourOf } from "../tab/theme.ts";
import { arcStartOf, fateAt, lineOf, spotsAlong } from "./arrows.ts";
import { type Label, type Spot, writeLabels } from "./labels.ts";
import type { Arrow, Band, DiagramData, Emphasis, Fold, Mark } from "./model.ts";
import { drawArrow, drawBand, drawCross, drawMark, extentOf, markRadii, shadeHalf } from "./shapes.ts";
import { fillDisc, type Line, type Sheet, yOf } from "./sheet.ts";

type PlacedArrow = Arrow & { readonly line: Line; readonly fate: ReturnType<typeof fateAt> };
type RankedLabel = Label & { readonly rank: number };

const strokes = {
  strong: { rank: 0, width: 2.5, alpha: 1 },
  plain: { rank: 1, width: 1.5, alpha: 0.8 },
  faint: { rank: 2, width: 1, alpha: 0.3 },
} as const;
const tipRadius = 5;
const faintRadius = 3;
const headGap = 3;
const lettersMax = 32;
/** Where arrows are kept clear, the label of one may lie on this many, its own included. Faint ones do not count. */
const crossings = { strong: 3, plain: 1 } as const;

/**
 * @param left The width of the column of names.
 * @param showsFuture Whether later messages and folds are hinted at, so that they can be clicked.
 */
export function drawDiagram(sheet: Sheet, data: DiagramData, left: number, showsFuture = false): void {
  const { canvas, theme, width, height, rows, now, x } = sheet;
  const isVisible = ({ start, end }: Pick<Band, "start" | "end">): boolean =>
    start <= now && x(start) <= width && x(Math.min(end ?? now, now)) >= left;
  const bands = data.bands.filter(isVisible);
  const folds = data.folds?.filter(isVisible) ?? [];
  const marks = data.marks.filter(({ at }) => isVisible({ start: at, end: at }));
  const boxes = marks.map(({ row, at, look = "dot" }) => square(x(at), yOf(sheet, row), markRadii[look]));
  const arrows = data.arrows
    .filter((arrow) => arrow.start < now && isVisible(arrow))
    .map((arrow) => ({ ...arrow, line: stopBefore(boxes, lineOf(sheet, arrow)), fate: fateAt(arrow, now) }))
    .sort((one, other) => strokeOf(other).rank - strokeOf(one).rank);

  canvas.clearRect(0, 0, width, height);
  canvas.fillStyle = theme.grid;
  for (const { start, end } of folds) canvas.fillRect(x(start), 0, x(Math.min(end, now)) - x(start), height);
  if (showsFuture) drawFuture(sheet, data);
  drawRows(sheet);
  // A band that lasts reaches a little beyond the present, or one that has just begun would have no length.
  const ahead = { ...sheet, now: now + shadeHalf / (x(1) - x(0)) };
  for (const band of bands) drawBand(band.end === null ? ahead : sheet, band);
  for (const arrow of arrows) drawMessage(sheet, arrow);
  for (const mark of marks) drawMark(sheet, mark);
  canvas.clearRect(0, 0, left, height);

  const labels = [
    ...marks
      .filter(({ look }) => look !== "print")
      .toReversed()
      .map((mark) => markLabel(sheet, mark)),
    ...folds.map((fold) => foldLabel(sheet, fold)),
    ...bands.map((band) => bandLabel(sheet, band, left)),
    ...arrowLabels(sheet, arrows.toReversed(), data.keepsArrowsClear),
  ];
  const tips = arrows.filter(({ fate }) => fate !== "arrived").map(({ line: [, to] }) => square(to.x, to.y, tipRadius));
  const ranked = labels.filter(({ text }) => text !== "").sort((one, other) => one.rank - other.rank);
  const avoided = arrows.filter(({ emphasis }) => !data.keepsArrowsClear || emphasis !== "faint");
  const heads = avoided.map(({ line: [, to] }) => square(to.x, to.y, tipRadius));
  writeLabels(sheet, ranked, {
    left,
    boxes: [...boxes, ...tips],
    lines: avoided.map(({ line }) => line),
    shapes: [...barsOf(sheet, bands), ...heads],
  });
  const size = sheet.fontSize + 1;
  const names = rows.map(
    ({ name, y }): Label => ({ text: name, size, face: "bold", spots: [{ x: left - 4, y, side: -1 }] }),
  );
  writeLabels(sheet, names);
}

function drawFuture(sheet: Sheet, { arrows, folds = [] }: DiagramData): void {
  const { canvas, theme, now, x, width, height } = sheet;
  canvas.fillStyle = theme.grid;
  for (const { start, end } of folds) if (end > now) canvas.fillRect(x(start), 0, x(end) - x(start), height);
  for (const arrow of arrows) {
    if (arrow.end === null || arrow.end <= now || x(arrow.start) > width) continue;
    const line = lineOf({ ...sheet, now: arrow.end }, arrow);
    const arcStart = arcStartOf(sheet, arrow);
    drawArrow(sheet, [line], { colour: theme["ink-3"], width: 1, alpha: 0.4, arcStart, hasHead: !arrow.isLost });
  }
}

/** The rows, which are paler in the future, and the line of the present. */
function drawRows({ canvas, theme, rows, x, now, width, height }: Sheet): void {
  for (const { y } of rows) {
    canvas.fillStyle = theme.grid;
    canvas.fillRect(0, y - 1, width, 2);
    canvas.fillStyle = theme["ink-3"];
    canvas.fillRect(0, y - 0.5, Math.min(width, x(now)), 1);
  }
  canvas.fillRect(Math.round(x(now)), 4, 1, height - 8);
}

/** A message ends in a head, in a cross if it is lost, and in a ring while it travels. */
function drawMessage(sheet: Sheet, arrow: PlacedArrow): void {
  const { canvas, theme } = sheet;
  const { line, fate, isReply = false } = arrow;
  const [, tip] = line;
  const colour = colourOfArrow(sheet, arrow);
  const arcStart = arcStartOf(sheet, arrow);
  drawArrow(sheet, [line], { ...strokeOf(arrow), colour, isReply, arcStart, hasHead: fate === "arrived" });
  const radius = arrow.emphasis === "faint" ? faintRadius : tipRadius;
  if (fate === "lost") drawCross(sheet, tip, radius, theme.cut);
  if (fate === "travels") {
    fillDisc(canvas, tip.x, tip.y, radius - 1, theme.paper);
    canvas.stroke();
  }
}

function colourOfArrow({ theme }: Sheet, { tone }: Arrow): string {
  return tone ? colourOf(tone, theme) : theme["ink-2"];
}

/** Shortens a line whose head a mark or a bar would hide. */
function stopBefore(marks: readonly Box[], [from, to]: Line): Line {
  const mark = marks.find(({ x, y }) => Math.hypot(x - to.x, y - to.y) < 1);
  if (mark) return [from, along(to, from, mark.width / 2 / Math.hypot(to.x - from.x, to.y - from.y))];
  return [from, { x: to.x, y: to.y - Math.sign(to.y - from.y) * headGap }];
}

/** The bands that are drawn as a stroke on their row. */
function barsOf(sheet: Sheet, bands: readonly Band[]): readonly Box[] {
  return bands
    .filter(({ look }) => look !== "cut" && look !== "down")
    .map((band) => {
      const [from, to] = extentOf(sheet, band);
      return { x: (from + to) / 2, y: yOf(sheet, band.row), width: to - from, height: sheet.barHeight };
    });
}

function square(x: number, y: number, radius: number): Box {
  return { x, y, width: 2 * radius, height: 2 * radius };
}

function strokeOf({ emphasis = "plain" }: { readonly emphasis?: Emphasis }): (typeof strokes)[Emphasis] {
  return strokes[emphasis];
}

function labelOf(sheet: Sheet, part: Pick<Mark, "label" | "emphasis">, spots: readonly Spot[]): RankedLabel {
  const { label = "", emphasis } = part;
  return {
    text: label.length > lettersMax ? `${label.slice(0, lettersMax - 1)}…` : label,
    spots,
    size: sheet.fontSize,
    rank: strokeOf(part).rank,
    ...(emphasis === "strong" ? { face: "bold" } : { colour: sheet.theme["ink-2"] }),
  };
}

/** The heights of texts on both sides of a row. The outer side comes first, as fewer arrows pass there. */
function besideRow(sheet: Sheet, row: string, distance: number): readonly number[] {
  const sides = row === sheet.rows.at(-1)?.name ? [1, -1] : [-1, 1];
  return sides.map((side) => yOf(sheet, row) + side * (distance + 1 + sheet.fontSize / 2));
}

function markLabel(sheet: Sheet, mark: Mark): RankedLabel {
  const { row, at, look = "dot" } = mark;
  const x = sheet.x(at);
  const ys = [markRadii[look], shadeHalf].flatMap((distance) => besideRow(sheet, row, distance));
  const spots = ys.flatMap((y) => ([0, 1, -1] as const).map((side) => ({ x, y, side })));
  if (at === sheet.now) spots.unshift({ x: x + markRadii[look] + 1, y: yOf(sheet, row), side: 1 });
  return {
    ...labelOf(sheet, mark, spots),
    ...(look === "error" && { colour: sheet.theme.cut }),
  };
}

function bandLabel(sheet: Sheet, band: Band, left: number): RankedLabel {
  const [start, to] = extentOf(sheet, band);
  const from = Math.max(left, start);
  const ys = besideRow(sheet, band.row, band.look === "cut" || band.look === "down" ? shadeHalf : sheet.barHeight / 2);
  const xs = [from, from + shadeHalf, (from + to) / 2];
  const spots = ys.flatMap((y) => xs.map((x): Spot => ({ x, y, side: 1 })));
  if (band.look === "down") spots.unshift({ x: from + shadeHalf, y: yOf(sheet, band.row), side: 1 });
  // A band that lasts can have its label in the future, which is empty.
  if (band.end === null) spots.push({ x: to + shadeHalf, y: yOf(sheet, band.row), side: 1 });
  return { ...labelOf(sheet, band, spots), ...(band.look === "cut" && { colour: sheet.theme.cut }) };
}

function foldLabel(sheet: Sheet, fold: Fold): RankedLabel {
  const x = sheet.x((fold.start + fold.end) / 2);
  const spots = sheet.rows.map(({ y, height }): Spot => ({ x, y: y + height / 2, side: 0 }));
  return labelOf(sheet, fold, spots);
}

/** Equal messages that leave and end together have one label. */
function arrowLabels(sheet: Sheet, arrows: readonly PlacedArrow[], keepsClear = false): readonly RankedLabel[] {
  const labels = new Map<string, RankedLabel>();
  for (const arrow of arrows.filter(({ isCopy }) => !isCopy)) {
    const { from, start, end, label, line, fate } = arrow;
    const key = JSON.stringify([from, start, end, label]);
    const [, { x, y }] = line;
    const tipX = x + tipRadius + 1;
    const cost = fate === "lost" ? 2 : 0;
    const shifts = fate === "arrived" ? [] : [0, -1, 1];
    const atTip = shifts.map((shift): Spot => ({ x: tipX, y: y + shift * (sheet.fontSize + 3), side: 1, cost }));
    const besideArc = besideRow(sheet, from, shadeHalf).map((at): Spot => ({ x: line[0].x, y: at, side: 0 }));
    const spots = [...atTip, ...(from === arrow.to ? besideArc : spotsAlong(sheet, line))];
    const limit = keepsClear && { crossingsMax: arrow.emphasis === "strong" ? crossings.strong : crossings.plain };
    const shared = labels.get(key) ?? { ...labelOf(sheet, arrow, []), ...limit };
    labels.set(key, { ...shared, tint: colourOfArrow(sheet, arrow), spots: [...shared.spots, ...spots] });
  }
  return [...labels.values()];
}
