/** Draws the bands, marks and arrows of a diagram, without their labels. */

import type { Point } from "../cluster-view/geometry.ts";
import { colourOf, textColourOn } from "../tab/theme.ts";
import type { Band, Mark } from "./model.ts";
import { fillDisc, fillHead, font, type Line, type Sheet, strokeCurve, strokeLine, yOf } from "./sheet.ts";

const lineWidth = 4;
/** Half the height of a band that shades its row. */
export const shadeHalf = 10;
/** In pixels, by look. */
export const markRadii = {
  dot: 5,
  print: 4,
  decision: 8,
  timer: 7,
  error: 10,
  crash: 6,
  pause: 9,
  question: 10,
  step: 10,
} as const;

/** The left and right end of a band's visible part. */
export function extentOf({ x, now, width }: Sheet, { start, end }: Band): readonly [number, number] {
  return [Math.max(-lineWidth, x(start)), Math.min(width, x(Math.min(end ?? now, now)))];
}

/** Draws a band up to the present. */
export function drawBand(sheet: Sheet, band: Band): void {
  const { canvas, theme, barHeight } = sheet;
  const [from, to] = extentOf(sheet, band);
  const y = yOf(sheet, band.row);
  const fill = (height: number, colour: string): void => {
    canvas.fillStyle = colour;
    canvas.fillRect(from, y - height / 2, to - from, height);
  };
  const colour = colourOf(band.tone ?? 0, theme);
  canvas.save();
  canvas.strokeStyle = colour;
  switch (band.look) {
    case "bar":
      fill(barHeight, colour);
      break;
    case "line":
      fill(lineWidth, colour);
      break;
    case "hatched":
      fill(barHeight, theme.paper);
      hatch(sheet, from, to, y - barHeight / 2);
      break;
    case "dotted":
      canvas.lineWidth = lineWidth;
      canvas.lineCap = "round";
      canvas.setLineDash([1, 8]);
      strokeLine(canvas, { x: from, y }, { x: to, y });
      break;
    case "cut":
      canvas.globalAlpha = 0.14;
      fill(2 * shadeHalf, theme.cut);
      break;
    case "down":
      fill(2 * shadeHalf, theme.grid);
      break;
    default:
      band.look satisfies never;
  }
  canvas.restore();
}

function hatch({ canvas, barHeight }: Sheet, from: number, to: number, top: number): void {
  canvas.beginPath();
  canvas.rect(from, top, to - from, barHeight);
  canvas.clip();
  canvas.lineWidth = 3;
  for (let left = Math.floor(from / 8) * 8 - barHeight; left < to; left += 8) {
    canvas.moveTo(left, top + barHeight);
    canvas.lineTo(left + barHeight, top);
  }
  canvas.stroke();
}

/** Draws a mark on its row. */
export function drawMark(sheet: Sheet, { row, at, tone, look = "dot", number }: Mark): void {
  const { canvas, theme } = sheet;
  const [x, y, radius] = [sheet.x(at), yOf(sheet, row), markRadii[look]];
  const colour = tone === undefined ? theme.ink : colourOf(tone, theme);
  canvas.strokeStyle = colour;
  canvas.lineWidth = 2;
  switch (look) {
    case "dot":
    case "print":
      fillDisc(canvas, x, y, radius, colour);
      break;
    case "decision":
      fillDisc(canvas, x, y, radius, colour);
      canvas.strokeStyle = tone === undefined ? theme.paper : textColourOn(tone, theme);
      strokeLine(canvas, { x: x - 4, y }, { x: x - 1, y: y + 3 }, { x: x + 4, y: y - 3 });
      break;
    case "timer":
      fillDisc(canvas, x, y, radius, theme.paper);
      canvas.stroke();
      strokeLine(canvas, { x, y: y - 4 }, { x, y }, { x: x + 3, y: y + 2 });
      break;
    case "question":
      fillDisc(canvas, x, y, radius, theme.paper);
      canvas.stroke();
      writeSign(sheet, "?", { x, y }, theme.ink);
      break;
    case "step":
      fillDisc(canvas, x, y, radius, theme.paper);
      canvas.stroke();
      writeSign(sheet, String(number), { x, y }, theme.ink, Number(number) < 100 ? 12 : 9);
      break;
    case "error":
      fillDisc(canvas, x, y, radius, theme.cut);
      writeSign(sheet, "!", { x, y }, theme.paper);
      break;
    case "crash":
      drawCross(sheet, { x, y }, radius, colour);
      break;
    case "pause":
      canvas.lineWidth = 3;
      strokeLine(canvas, { x, y: y - radius }, { x, y: y + radius });
      break;
    default:
      look satisfies never;
  }
}

function writeSign({ canvas }: Sheet, sign: string, { x, y }: Point, colour: string, size = 14): void {
  canvas.font = font(size, 700);
  canvas.fillStyle = colour;
  canvas.fillText(sign, x - canvas.measureText(sign).width / 2, y + Math.round(0.35 * size));
}

/** The sign of a crash, or of a loss. */
export function drawCross({ canvas }: Sheet, { x, y }: Point, radius: number, colour: string): void {
  canvas.strokeStyle = colour;
  canvas.lineWidth = radius / 2;
  for (const rise of [radius, -radius])
    strokeLine(canvas, { x: x - radius, y: y - rise }, { x: x + radius, y: y + rise });
}

/** How an arrow is drawn. Replies are dashed. */
type Stroke = {
  readonly colour: string;
  readonly width: number;
  readonly alpha: number;
  readonly isReply?: boolean;
  readonly hasHead?: boolean;
  /** Makes it a curve from this point, with the start of its line as the control point. */
  readonly arcStart?: Point | undefined;
};

/** Draws an arrow along its lines: there are several if something interrupts it. */
export function drawArrow({ canvas }: Sheet, lines: readonly Line[], stroke: Stroke): void {
  canvas.strokeStyle = stroke.colour;
  canvas.lineWidth = stroke.width;
  canvas.globalAlpha = stroke.alpha;
  if (stroke.isReply) canvas.setLineDash([5, 3]);
  for (const line of lines) {
    if (stroke.arcStart === undefined) strokeLine(canvas, ...line);
    else strokeCurve(canvas, stroke.arcStart, ...line);
  }
  if (stroke.isReply) canvas.setLineDash([]);
  const last = lines.at(-1);
  if (stroke.hasHead && last !== undefined) {
    canvas.fillStyle = stroke.colour;
    fillHead(canvas, ...last);
  }
  canvas.globalAlpha = 1;
}
