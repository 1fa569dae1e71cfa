/** Draws the operations of clients below the boards, and those that contradict each other. */

import { seconds } from "../../../base/words.ts";
import { fillDisc, font, strokeLine } from "../../diagram/sheet.ts";
import type { Film, FilmContradiction } from "../../film/film.ts";
import type { FilmOperation } from "../../film/operation-list.ts";
import { type Drawing, fade } from "./drawing.ts";
import type { Row } from "./layout.ts";

const linesMax = 5;
/** Smaller texts are left out. */
const fontSizeMin = 12;
/** Operations that take longer are drawn as bars, with their duration. */
const longUs = 100_000;

/** The lines on which the operations of clients are drawn. */
export function clientLines({ operations: { clients } }: Film, { y, height }: Row) {
  const lines = Math.min(clients.length, linesMax);
  const gap = height / (lines + 1);
  return { gap, yOf: (client: string) => y - height / 2 + gap * ((clients.indexOf(client) % lines) + 1) };
}

export function drawOperations(drawing: Drawing, row: Row): void {
  const { film, nowUs, spanUs, x } = drawing;
  const { gap, yOf } = clientLines(film, row);
  /** By line: where the next operation to the right begins. Texts must end there. */
  const limits = new Map<number, number>();
  /** By client: the end of its latest operation. A further one within that time would only cover its text. */
  const busyUs = new Map<string, number>();
  const visible = film.operations.between(nowUs - spanUs, nowUs).filter(({ client, toUs }) => {
    const endUs = toUs ?? Number.POSITIVE_INFINITY;
    return endUs > (busyUs.get(client) ?? -1) && busyUs.set(client, endUs);
  });
  for (const operation of visible.toReversed()) {
    const y = yOf(operation.client);
    drawOperation(drawing, operation, { y, gap, textEnd: limits.get(y) ?? Number.POSITIVE_INFINITY });
    limits.set(y, x(operation.fromUs));
  }
}

/** A line of clients. `gap` is the distance to the next line, and `textEnd` where the next operation begins. */
type Line = { readonly y: number; readonly gap: number; readonly textEnd: number };

function drawOperation(drawing: Drawing, operation: FilmOperation, { y, gap, textEnd }: Line): void {
  const { canvas, theme, x, nowUs } = drawing;
  const fontSize = Math.min(drawing.fontSize - 2, gap);
  const toUs = Math.min(operation.toUs ?? nowUs, nowUs);
  const isOpen = operation.toUs === null || operation.toUs > nowUs;
  const [from, to] = [Math.max(0, x(operation.fromUs)), x(toUs)];
  // Bars of neighbouring lines do not touch.
  const half = Math.min(4, gap / 2 - 1);
  if (drawing.film.isLostAt(operation, nowUs)) {
    // Filled, so that the outlines of overlapping answers do not merge.
    canvas.fillStyle = theme.paper;
    canvas.strokeStyle = theme.cut;
    canvas.lineWidth = 1;
    const box = [to - (to % 8) + 0.5, y - half - 1, 5, 2 * half + 2] as const;
    canvas.fillRect(...box);
    canvas.strokeRect(...box);
    return;
  }
  if (toUs - operation.fromUs < longUs && (isOpen || operation.outcome === "ok")) {
    canvas.fillStyle = theme["ink-3"];
    canvas.fillRect(x(operation.fromUs) - 1, y - half - 1, Math.max(3, to - from), 2 * half + 2);
    return;
  }
  if (!isOpen && operation.outcome === "failed") {
    canvas.strokeStyle = theme.ink;
    canvas.lineWidth = 2;
    canvas.strokeRect(from, y - half, to - from, 2 * half);
  } else {
    canvas.fillStyle = theme.ink;
    canvas.fillRect(from, y - half, to - from, 2 * half);
  }
  if (fontSize < fontSizeMin) return;
  const text = describeWait(operation, toUs, isOpen);
  canvas.font = font(fontSize, 560);
  const width = canvas.measureText(text).width;
  if (isOpen) {
    if (width + 12 > to - from) return;
    // An open operation reaches the right edge, so its text is drawn on the bar.
    canvas.fillStyle = theme.paper;
    canvas.fillRect(from, y - fontSize * 0.5, width + 12, fontSize);
  } else if (to + 7 + width > Math.min(textEnd, drawing.width)) {
    return;
  }
  canvas.fillStyle = theme.ink;
  canvas.fillText(text, isOpen ? from + 6 : to + 7, y + fontSize * 0.3);
}

function describeWait({ client, fromUs, outcome }: FilmOperation, toUs: number, isOpen: boolean): string {
  const waited = seconds(toUs - fromUs);
  if (isOpen) return `${client} ${client === "you" ? "have" : "has"} waited ${waited}`;
  if (outcome === "failed") return "refused";
  return outcome === "unknown" ? "outcome unknown" : `waited ${waited}`;
}

const discRadius = 12;

/**
 * Fades everything except the operations that contradict each other. They are numbered in the order of their answers, each
 * with a line up to the board that answered.
 */
export function drawContradiction(drawing: Drawing, { operations }: FilmContradiction, clients: Row): void {
  const { canvas, theme, boards, x, width, fontSize } = drawing;
  fade(drawing, 0.65);
  if (operations.some((operation) => x(timeOf(operation)) >= 0)) {
    // The labels take the place of the bars.
    canvas.fillStyle = theme.paper;
    canvas.fillRect(0, clients.y - clients.height / 2, width, clients.height);
  }
  for (const [place, { operation, y }] of numberedOperations(operations, clients).entries()) {
    const at = x(timeOf(operation));
    const board = boards.find(({ name }) => name === operation.board);
    canvas.strokeStyle = theme.ink;
    canvas.lineWidth = 2.5;
    strokeLine(canvas, { x: at, y: board?.y ?? y }, { x: at, y });
    if (board !== undefined) fillDisc(canvas, at, board.y, 7, theme.ink);
    fillDisc(canvas, at, y, discRadius, theme.ink);
    canvas.font = font(fontSize - 1, 700);
    canvas.textAlign = "center";
    canvas.fillStyle = theme.paper;
    canvas.fillText(String(place + 1), at, y + fontSize * 0.32);
    const text = operation.client === "you" ? operation.text : `${operation.client}: ${operation.text}`;
    const textWidth = canvas.measureText(text).width;
    const isLeft = at + discRadius + 8 + textWidth > width - 30;
    const left = isLeft ? at - discRadius - 8 - textWidth : at + discRadius + 8;
    // Clears the lines of earlier operations behind the text.
    canvas.fillStyle = theme.paper;
    canvas.fillRect(left - 4, y - fontSize / 2 - 1, textWidth + 8, fontSize + 2);
    canvas.textAlign = "left";
    canvas.fillStyle = theme.ink;
    canvas.fillText(text, left, y + fontSize * 0.32);
  }
}

/** Operations in the order of their answers, each on a line of its own. */
export function numberedOperations(operations: readonly FilmOperation[], { y, height }: Row) {
  const answered = operations.toSorted((one, other) => timeOf(one) - timeOf(other));
  const gap = height / Math.max(3, answered.length);
  return answered.map((operation, place) => ({ operation, y: y - height / 2 + gap * (answered.length - place - 0.5) }));
}

function timeOf({ fromUs, toUs }: FilmOperation): number {
  return toUs ?? fromUs;
}
