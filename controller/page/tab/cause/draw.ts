/** Draws an event with its causes and effects on top of the timeline, and fades everything else. */

import type { Point } from "../../cluster-view/geometry.ts";
import { fillDisc, fillHead, font, strokeLine } from "../../diagram/sheet.ts";
import type { FilmOperation } from "../../film/operation-list.ts";
import { type Drawing, fade, placeView, rowOf, type TimelineView } from "../timeline/drawing.ts";
import { drawChosenMessages } from "../timeline/messages.ts";
import { clientLines } from "../timeline/operations.ts";
import type { Chain } from "./chain.ts";
import type { Explanation } from "./explanation.ts";
import type { FilmEvent } from "./film-event.ts";

const fadedAlpha = 0.72;
/** The widths of lines. */
const widths = { event: 2.5, others: 1.4, clients: 2 } as const;
const discRadius = 6;

export function drawExplanation(
  canvas: CanvasRenderingContext2D,
  view: TimelineView,
  { chain, notes }: Explanation,
): void {
  const drawing: Drawing = { ...placeView(view), canvas };
  fade(drawing, fadedAlpha);
  const events = [...chain.before.map(({ event }) => event), chain.event, ...chain.after];
  const widthOf = (event: FilmEvent): number => (event === chain.event ? widths.event : widths.others);
  const messages = events.filter((event) => event.kind === "message");
  drawChosenMessages(drawing, new Map(messages.map((event) => [event.message.row, widthOf(event)])));
  const operations = new Set(events.flatMap((event) => ("operation" in event ? [event.operation] : [])));
  for (const operation of operations) drawOperation(drawing, operation, events);
  for (const { event, text } of notes) if (event.atUs <= drawing.nowUs) drawNote(drawing, chain, event, text);
}

/** A client's operation, with an arrow to the board that answered, and one back. */
function drawOperation(drawing: Drawing, operation: FilmOperation, events: readonly FilmEvent[]): void {
  const { canvas, theme, x, nowUs } = drawing;
  const { fromUs, toUs, board } = operation;
  const y = clientY(drawing, operation);
  const endX = x(Math.min(toUs ?? nowUs, nowUs));
  canvas.fillStyle = theme.ink;
  canvas.strokeStyle = theme.ink;
  canvas.lineWidth = widths.clients;
  canvas.fillRect(x(fromUs), y - 2, endX - x(fromUs), 4);
  const boardY = drawing.boards.find(({ name }) => name === board)?.y;
  const work = events.filter((event) => event.kind === "message" || event.kind === "commit");
  const arrow = (from: Point, to: Point): void => {
    strokeLine(canvas, from, to);
    fillHead(canvas, from, to);
  };
  if (boardY === undefined || work.length === 0) return;
  const firstUs = Math.min(...work.map(({ atUs }) => atUs));
  const lastUs = Math.max(...work.map((event) => (event.kind === "message" ? event.message.endUs : event.atUs)));
  // A client retries its request until it gets an answer. Only the last attempt caused that answer.
  const askedUs = firstUs - fromUs > requestUsMax ? firstUs : fromUs;
  arrow({ x: x(askedUs), y }, { x: x(firstUs), y: boardY });
  if (toUs !== null && toUs <= nowUs && lastUs <= toUs) arrow({ x: x(lastUs), y: boardY }, { x: endX, y });
}

/** A request that takes longer than this to reach the board is assumed to be a retry. */
const requestUsMax = 5_000;

/** Notes on a leader's row go above its bar. If there is an election note too, the commit note goes below. */
function offsetOf({ kind }: FilmEvent, { before }: Chain): number {
  if (kind !== "elected" && kind !== "commit") return 0;
  return kind === "commit" && before.some(({ event }) => event.kind === "elected") ? 27 : -27;
}

/** On narrower strips, such as on phones, notes would cover each other. */
const widthMin = 600;

/** A disc with a few words beside it. */
function drawNote(drawing: Drawing, chain: Chain, event: FilmEvent, text: string): void {
  const { canvas, theme, x, fontSize, width } = drawing;
  const at = { x: x(event.atUs), y: yOf(drawing, event) };
  fillDisc(canvas, at.x, at.y, discRadius, theme.ink);
  if (width < widthMin) return;
  canvas.font = font(fontSize - 1, 560);
  const textWidth = canvas.measureText(text).width;
  const isBegin = event.kind === "timeout" || event.kind === "request";
  const isLeft = isBegin || at.x + textWidth + 50 > width;
  const left = Math.max(4, isLeft ? at.x - textWidth - 12 : at.x + 12);
  const y = at.y + offsetOf(event, chain);
  canvas.fillStyle = theme.paper;
  canvas.fillRect(left - 4, y - fontSize * 0.7, textWidth + 8, fontSize * 1.4);
  canvas.fillStyle = theme.ink;
  canvas.fillText(text, left, y + fontSize * 0.33);
}

function yOf(drawing: Drawing, event: FilmEvent): number {
  if ("operation" in event) return clientY(drawing, event.operation);
  return rowOf(drawing, "message" in event ? event.message.from : event.board)?.y ?? 0;
}

function clientY({ film, rows }: Drawing, { client }: FilmOperation): number {
  const clients = rows.find(({ kind }) => kind === "clients");
  return clients === undefined ? 0 : clientLines(film, clients).yOf(client);
}
