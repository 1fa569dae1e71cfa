/**
 * Draws a film as a space-time diagram: one row for each board, with time running to the right. The right edge is the
 * moment that the cluster view shows.
 */

import type { Band, Mark } from "../../diagram/model.ts";
import { drawBand, drawMark, extentOf, markRadii } from "../../diagram/shapes.ts";
import { font, yOf } from "../../diagram/sheet.ts";
import type { FilmSpan } from "../../film/film.ts";
import { hasLaterLeader } from "../bench/board-state.ts";
import { beginsCampaign } from "../cause/film-event.ts";
import { drawHeldMessages } from "../sandbox/held-messages.ts";
import { textColourOn } from "../theme.ts";
import { ticksOf } from "../time.ts";
import { commitsIn, drawCommits } from "./commits.ts";
import type { Disconnection } from "./disconnections.ts";
import { type Drawing, disconnectionHalf, disconnectionY, placeView, type TimelineView } from "./drawing.ts";
import type { Row } from "./layout.ts";
import { drawMessages } from "./messages.ts";
import { drawContradiction, drawOperations } from "./operations.ts";

const questionRadius = markRadii.question;
/** Between lower rows, the cause of a disconnection would cover the words on a bar. */
const causeRowHeightMin = 26;
const fontSizeMin = 13;
/** The room that the number of a commit needs on each side, in pixels. */
const commitHalf = 26;

export function drawTimeline(canvas: CanvasRenderingContext2D, view: TimelineView): void {
  const { nowUs, width, height, rows } = view;
  const drawing: Drawing = { ...placeView(view), canvas };
  canvas.clearRect(0, 0, width, height);
  canvas.lineCap = "butt";
  drawGrid(drawing);
  if (view.only === undefined) drawMessages(drawing);
  for (const row of drawing.boards) drawBoard(drawing, row, spansOf(drawing, row));
  for (const row of drawing.boards) if (row.height >= 2 * questionRadius) drawQuestions(drawing, row);
  if (view.only === undefined) drawCommits(drawing);
  for (const disconnection of drawing.disconnections) drawDisconnection(drawing, disconnection);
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
    // Skip a label that would be clipped at an edge.
    const half = canvas.measureText(name ?? label).width / 2;
    if (at >= half && at + half <= width) canvas.fillText(name ?? label, at, top - 16);
  }
  canvas.textAlign = "left";
}

/** The spans of a board that are visible. */
function spansOf({ film, nowUs, spanUs }: Drawing, { name }: Row): readonly FilmSpan[] {
  return film.spansOf(name).filter(({ fromUs, toUs }) => fromUs <= nowUs && (toUs === null || toUs > nowUs - spanUs));
}

const bandLooks: Readonly<Record<FilmSpan["state"], Band["look"] | null>> = {
  leader: "bar",
  candidate: "dotted",
  running: "line",
  follower: "line",
  unobserved: "dotted",
  paused: null,
  down: null,
};

function drawBoard(drawing: Drawing, { name }: Row, spans: readonly FilmSpan[]): void {
  for (const [at, span] of spans.entries()) {
    const band = bandOf(drawing, name, span);
    if (band !== null) drawBand(drawing, band);
    if (band?.look === "bar") writeOnBar(drawing, band, span);
    for (const mark of marksOf(name, span, spans[at - 1])) drawMark(drawing, mark);
  }
}

/** A leader's bar is hatched while it only believes that it leads. */
function bandOf({ film }: Drawing, row: string, { state, term, fromUs, toUs, isCutOff }: FilmSpan): Band | null {
  const isMistaken = state === "leader" && (isCutOff || hasLaterLeader(film.summary, term, fromUs));
  const look = isMistaken ? "hatched" : bandLooks[state];
  return look && { row, look, start: fromUs, end: toUs, tone: state === "unobserved" ? 0 : term };
}

function marksOf(row: string, { state, term, fromUs, toUs }: FilmSpan, before?: FilmSpan): readonly Mark[] {
  if (state === "paused") return [fromUs, toUs ?? []].flat().map((at) => ({ row, at, look: "pause" }));
  if (state === "down") return fromUs > 0 ? [{ row, at: fromUs, look: "crash" }] : [];
  return before?.state === "down" && bandLooks[state] === "line" ? [{ row, at: fromUs, tone: term }] : [];
}

/** Marks the start of each campaign that has room. Drawn over the bars, as it may be short. */
function drawQuestions(drawing: Drawing, { name }: Row): void {
  const { film } = drawing;
  const spans = film.spansOf(name);
  let free = questionRadius;
  for (const [at, { term, fromUs }] of spans.entries()) {
    const x = drawing.x(fromUs);
    if (x < free || x > drawing.width - questionRadius || !beginsCampaign(film, spans, at)) continue;
    drawMark(drawing, { row: name, at: fromUs, look: "question", tone: term });
    free = x + 2 * questionRadius;
  }
}

function writeOnBar(drawing: Drawing, band: Band, span: FilmSpan): void {
  const { canvas, theme, fontSize, only, film, barHeight } = drawing;
  const [from, to] = extentOf(drawing, band);
  const leads = film.summary.boardRoles?.length ? "leads Raft" : "leads";
  const text = only === "roles" || span.term === 0 ? "leads" : `${leads} in term ${span.term}`;
  canvas.font = font(fontSize, 700);
  const { width } = canvas.measureText(text);
  // The words take the first gap between the numbers of commits.
  let left = Math.max(from, 0) + 18;
  for (const { term, atUs } of only === undefined ? commitsIn(drawing) : []) {
    const x = drawing.x(atUs);
    if (term === span.term && x - commitHalf < left + width) left = Math.max(left, x + commitHalf);
  }
  if (left + width > to - 40 || barHeight < fontSizeMin) return;
  canvas.fillStyle = textColourOn(span.term, theme);
  canvas.fillText(text, left, yOf(drawing, band.row) + fontSize * 0.35);
}

/** Draws a disconnection between two rows, tapering to a point where the cut began and where it was healed. */
function drawDisconnection(drawing: Drawing, disconnection: Disconnection): void {
  const { canvas, theme, x, width, nowUs, boards } = drawing;
  if (disconnection.fromUs > nowUs) return;
  const toUs = disconnection.toUs === null || disconnection.toUs > nowUs ? null : disconnection.toUs;
  const [from, to] = [x(disconnection.fromUs), toUs === null ? width + 40 : x(toUs)];
  if (to < 0) return;
  const y = disconnectionY(boards, disconnection.after);
  const half = disconnectionHalf(boards);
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
  if (isFirstOfCut(drawing, disconnection)) drawCause(drawing, disconnection);
}

/** Writes the cause before a disconnection, if it fits between the bars of both rows and covers no earlier disconnection. */
function drawCause(
  { canvas, theme, x, boards, disconnections, fontSize, barHeight }: Drawing,
  { after, fromUs, cause }: Disconnection,
): void {
  const rowHeight = boards[0]?.height ?? 0;
  const height = Math.min(1.4 * fontSize, rowHeight - barHeight);
  const size = Math.max(fontSizeMin, Math.min(fontSize - 1, height));
  canvas.font = font(size, 700);
  const { width } = canvas.measureText(cause);
  const [left, y] = [x(fromUs) - width - 10, disconnectionY(boards, after)];
  const coversDisconnection = disconnections.some(
    (each) => each.after === after && each.fromUs < fromUs && x(each.toUs ?? 0) > left - 4,
  );
  if (left < 4 || rowHeight < causeRowHeightMin || coversDisconnection) return;
  canvas.fillStyle = theme.paper;
  canvas.fillRect(left - 4, y - height / 2, width + 8, height);
  canvas.fillStyle = theme.cut;
  canvas.fillText(cause, left, y + size * 0.35);
}

/** One cut can open several disconnections; only the first is labelled. */
function isFirstOfCut({ disconnections }: Drawing, { fromUs, after }: Disconnection): boolean {
  return !disconnections.some((other) => other.fromUs === fromUs && other.after < after);
}
