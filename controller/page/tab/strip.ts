/**
 * Draws the history of a bench on a canvas: one row for each board, with time running to the right. The right edge is the
 * moment that the table shows.
 */

import type { FilmSpan } from "../film/film.ts";
import { drawCommits } from "./commits.ts";
import { type Drawing, fillDisc, font, placeView, type StripView, slitY, strokeLine } from "./drawing.ts";
import type { Row } from "./layout.ts";
import { drawMessages } from "./messages.ts";
import { drawContradiction, drawOperations } from "./operations.ts";
import { drawHeldMessages } from "./sandbox/held-messages.ts";
import type { Slit } from "./slits.ts";
import { colourOf, textColourOn } from "./theme.ts";
import { ticksOf } from "./time.ts";

const lineWidth = 4;
/** Maximum heights, in pixels and as a fraction of the row. */
const bar = { max: 30, part: 0.6 } as const;
const slitBand = { max: 13, part: 0.3 } as const;

export function drawStrip(canvas: CanvasRenderingContext2D, view: StripView): void {
  const { nowUs, width, height, rows } = view;
  const drawing: Drawing = { ...placeView(view), canvas };
  canvas.clearRect(0, 0, width, height);
  canvas.lineCap = "butt";
  drawGrid(drawing);
  drawMessages(drawing);
  for (const row of drawing.boards) drawBoard(drawing, row, spansOf(drawing, row));
  for (const row of drawing.boards) drawQuestions(drawing, row, spansOf(drawing, row));
  if (view.only?.messages.some((kind) => kind === "append" || kind === "fetch") !== false) drawCommits(drawing);
  for (const slit of drawing.slits) drawSlit(drawing, slit);
  drawHeldMessages(drawing);
  const clients = rows.find(({ kind }) => kind === "clients");
  if (clients === undefined) return;
  drawOperations(drawing, clients);
  const { contradiction } = view.film.summary;
  if (contradiction !== null && contradiction.atUs <= nowUs && !view.isExplained) {
    drawContradiction(drawing, contradiction, clients);
  }
}

function drawGrid({ canvas, theme, nowUs, spanUs, zero, x, height, rows, fontSize, width }: Drawing): void {
  const top = (rows[0]?.y ?? 0) - (rows[0]?.height ?? 0) / 2;
  canvas.font = font(fontSize - 2, 560);
  canvas.textAlign = "center";
  const zeroUs = zero?.us ?? 0;
  for (const { atUs, label } of ticksOf(nowUs - spanUs - zeroUs, nowUs - zeroUs, width, -zeroUs)) {
    const at = x(atUs + zeroUs);
    const name = atUs === 0 ? zero?.name : undefined;
    canvas.fillStyle = name === undefined ? theme.grid : theme["ink-3"];
    canvas.fillRect(Math.round(at), top - 8, 1, height - top);
    canvas.fillStyle = theme["ink-2"];
    // Skip a label that would be clipped at the right edge: it scrolls into view soon.
    if (at + canvas.measureText(label).width / 2 <= width) canvas.fillText(name ?? label, at, top - 16);
  }
  canvas.textAlign = "left";
}

/** The spans of a board that are visible. */
function spansOf({ film, nowUs, spanUs }: Drawing, { name }: Row): readonly FilmSpan[] {
  return film.spansOf(name).filter(({ fromUs, toUs }) => fromUs <= nowUs && (toUs === null || toUs > nowUs - spanUs));
}

function drawBoard(drawing: Drawing, { y, height }: Row, spans: readonly FilmSpan[]): void {
  const { canvas, theme, x, width, nowUs } = drawing;
  for (const [at, span] of spans.entries()) {
    const from = Math.max(-lineWidth, x(span.fromUs));
    const to = Math.min(width, x(Math.min(span.toUs ?? nowUs, nowUs)));
    const colour = colourOf(span.term, theme);
    const begins = x(span.fromUs) >= 0;
    switch (span.state) {
      case "leader":
        drawBar(drawing, span, { from, to, y, barHeight: Math.min(bar.max, bar.part * height) });
        break;
      case "candidate":
        drawDots(drawing, from, to, y, colour);
        break;
      case "running":
      case "follower":
        canvas.fillStyle = colour;
        canvas.fillRect(from, y - lineWidth / 2, to - from, lineWidth);
        if (begins && spans[at - 1]?.state === "down") fillDisc(canvas, from, y, 6, colour);
        break;
      case "paused":
        canvas.fillStyle = theme.ink;
        if (begins) canvas.fillRect(from - 1.5, y - 9, 3, 18);
        if (span.toUs !== null) canvas.fillRect(to - 1.5, y - 9, 3, 18);
        break;
      case "down":
        if (begins && span.fromUs > 0) drawCross(drawing, from, y);
        break;
      case "unobserved":
        drawDots(drawing, from, to, y, theme["ink-3"]);
        break;
      default:
        span.state satisfies never;
    }
  }
}

/** Marks the start of each campaign once, even if it spans several terms. Drawn over the bars, as it may be short. */
function drawQuestions(drawing: Drawing, { y }: Row, spans: readonly FilmSpan[]): void {
  for (const [at, { state, term, fromUs }] of spans.entries()) {
    const x = drawing.x(fromUs);
    if (state !== "candidate" || spans[at - 1]?.state === "candidate" || x < 0) continue;
    drawQuestion(drawing, x, y, colourOf(term, drawing.theme));
  }
}

/** A bar between two x coordinates, centred on `y`. */
type Bar = { readonly from: number; readonly to: number; readonly y: number; readonly barHeight: number };

/** A leader's bar, hatched while it only believes that it leads. */
function drawBar({ canvas, theme, fontSize, only }: Drawing, span: FilmSpan, { from, to, y, barHeight }: Bar): void {
  const colour = colourOf(span.term, theme);
  const top = y - barHeight / 2;
  if (span.isCutOff) {
    canvas.save();
    canvas.beginPath();
    canvas.rect(from, top, to - from, barHeight);
    canvas.clip();
    canvas.fillStyle = theme.paper;
    canvas.fillRect(from, top, to - from, barHeight);
    canvas.strokeStyle = colour;
    canvas.lineWidth = 3;
    canvas.beginPath();
    for (let left = Math.floor(from / 8) * 8 - barHeight; left < to; left += 8) {
      canvas.moveTo(left, top + barHeight);
      canvas.lineTo(left + barHeight, top);
    }
    canvas.stroke();
    canvas.restore();
    canvas.lineWidth = 2;
    canvas.strokeStyle = colour;
    canvas.strokeRect(from + 1, top + 1, Math.max(0, to - from - 2), barHeight - 2);
    return;
  }
  canvas.fillStyle = colour;
  canvas.fillRect(from, top, to - from, barHeight);
  const text = only?.hasTerms === false || span.term === 0 ? "leads" : `leads in term ${span.term}`;
  canvas.font = font(fontSize, 700);
  const left = Math.max(from, 0) + 18;
  if (left + canvas.measureText(text).width > to - 40) return;
  canvas.fillStyle = textColourOn(span.term, theme);
  canvas.fillText(text, left, y + fontSize * 0.35);
}

function drawDots({ canvas }: Drawing, from: number, to: number, y: number, colour: string): void {
  canvas.strokeStyle = colour;
  canvas.lineWidth = lineWidth;
  canvas.lineCap = "round";
  canvas.setLineDash([1, 8]);
  strokeLine(canvas, { x: from, y }, { x: to, y });
  canvas.setLineDash([]);
  canvas.lineCap = "butt";
}

function drawQuestion({ canvas, theme, fontSize }: Drawing, x: number, y: number, colour: string): void {
  fillDisc(canvas, x, y, 10, theme.paper);
  canvas.strokeStyle = colour;
  canvas.lineWidth = 2.5;
  canvas.stroke();
  canvas.font = font(fontSize - 2, 700);
  canvas.fillStyle = theme.ink;
  canvas.textAlign = "center";
  canvas.fillText("?", x, y + fontSize * 0.32);
  canvas.textAlign = "left";
}

function drawCross({ canvas, theme }: Drawing, x: number, y: number): void {
  canvas.strokeStyle = theme.ink;
  canvas.lineWidth = 3;
  strokeLine(canvas, { x: x - 6, y: y - 6 }, { x: x + 6, y: y + 6 });
  strokeLine(canvas, { x: x - 6, y: y + 6 }, { x: x + 6, y: y - 6 });
}

/** Draws a slit between two rows, tapering to a point where the cut began and where it was healed. */
function drawSlit(drawing: Drawing, slit: Slit): void {
  const { canvas, theme, x, width, nowUs, boards, fontSize } = drawing;
  if (slit.fromUs > nowUs) return;
  const toUs = slit.toUs === null || slit.toUs > nowUs ? null : slit.toUs;
  const [from, to] = [x(slit.fromUs), toUs === null ? width + 40 : x(toUs)];
  if (to < 0) return;
  const y = slitY(boards, slit.after);
  const half = Math.min(slitBand.max, slitBand.part * (boards[0]?.height ?? 0)) / 2;
  const point = Math.min(28, (to - from) / 2);
  const left = Math.max(from, -40);
  canvas.beginPath();
  canvas.moveTo(left, y);
  canvas.quadraticCurveTo(left + point / 3, y - half, left + point, y - half);
  canvas.lineTo(to - point, y - half);
  canvas.quadraticCurveTo(to - point / 3, y - half, to, y);
  canvas.quadraticCurveTo(to - point / 3, y + half, to - point, y + half);
  canvas.lineTo(left + point, y + half);
  canvas.quadraticCurveTo(left + point / 3, y + half, left, y);
  canvas.fillStyle = theme.table;
  canvas.fill();
  canvas.strokeStyle = theme.cut;
  canvas.lineWidth = 2;
  canvas.stroke();
  if (!isFirstOfCut(drawing, slit)) return;
  canvas.font = font(fontSize - 1, 700);
  const textWidth = canvas.measureText(slit.cause).width;
  const textX = from - textWidth - 10;
  if (textX < 4) return;
  canvas.fillStyle = theme.paper;
  canvas.fillRect(textX - 4, y - fontSize * 0.7, textWidth + 8, fontSize * 1.4);
  canvas.fillStyle = theme.cut;
  canvas.fillText(slit.cause, textX, y + fontSize * 0.33);
}

/** One cut can open several slits; only the first is labelled. */
function isFirstOfCut({ slits }: Drawing, { fromUs, after }: Slit): boolean {
  return !slits.some((other) => other.fromUs === fromUs && other.after < after);
}
