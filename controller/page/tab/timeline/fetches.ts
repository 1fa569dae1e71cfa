/** Draws what is special about pull in a close view: the fetches that a leader has parked, and the words of both sides. */

import type { Label } from "../../diagram/labels.ts";
import { endOfFetch } from "../../film/fetches.ts";
import { type FilmMessage, isFetch, messageAt } from "../../film/film-message.ts";
import { colourOf } from "../theme.ts";
import { type Drawing, rowOf } from "./drawing.ts";
import type { Row } from "./layout.ts";

/** In lower rows, words would cover the row above. */
const rowHeightMin = 56;
/** In pixels: half of a leader's bar at most, and the distance between two parked fetches. */
const barHalfMax = 15;
const lineGap = 4;
/** A shorter wait gets no label. */
const labelledFromPx = 80;

type Words = { readonly text: string; readonly x: number; readonly y: number };

/** Returns their labels. @param rows The film's rows of the messages of pull that are drawn. */
export function drawFetches(drawing: Drawing, rows: readonly number[]): readonly Label[] {
  const messages = rows.map((row) => messageAt(drawing.film, row));
  const labels = messages.flatMap((message) => [
    ...(isFetch(message) ? drawParked(drawing, message) : []),
    ...wordsBeside(drawing, message),
  ]);
  if ((drawing.boards[0]?.height ?? 0) < rowHeightMin) return [];
  return labels.map(({ text, x, y }) => ({ text, size: drawing.fontSize - 3, spots: [{ x, y, side: 1 }] }));
}

/** A parked fetch is a line along the leader's bar, on its sender's side, from its arrival to its answer. */
function drawParked(drawing: Drawing, fetch: FilmMessage): readonly Words[] {
  const { canvas, film, theme, boards, x, nowUs } = drawing;
  const [sender, leader] = [rowOf(drawing, fetch.from), rowOf(drawing, fetch.to)];
  if (sender === undefined || leader === undefined || fetch.endUs > nowUs) return [];
  const [left, right] = [Math.max(0, x(fetch.endUs)), x(Math.min(endOfFetch(film, fetch).atUs, nowUs))];
  if (right <= left) return [];
  const distance = boards.indexOf(sender) - boards.indexOf(leader);
  const barHalf = Math.min(barHalfMax, 0.3 * leader.height);
  canvas.fillStyle = colourOf(fetch.term, theme);
  canvas.fillRect(left, leader.y + Math.sign(distance) * barHalf + distance * lineGap - 1, right - left, 2);
  if (right - left < labelledFromPx) return [];
  return [{ text: "parked", x: right - labelledFromPx, y: aboveParked(drawing, leader) }];
}

function wordsBeside(drawing: Drawing, message: FilmMessage): readonly Words[] {
  const row = rowOf(drawing, message.from);
  const text = wordsOf(message);
  const x = drawing.x(message.sentUs);
  if (row === undefined || text === null || x < 0 || message.fate === "lost") return [];
  return [{ text: `“${text}”`, x: x + 6, y: isFetch(message) ? row.y - 14 : aboveParked(drawing, row) }];
}

/** The middle of texts on a leader's row. */
function aboveParked({ boards }: Drawing, leader: Row): number {
  return leader.y - barHalfMax - lineGap * boards.indexOf(leader) - 10;
}

function wordsOf({ kind, isReply, isGranted, entries, number, term }: FilmMessage): string | null {
  if (kind === "announce") return `I lead term ${term}.`;
  if (kind === "diverged") return `My entry ${number} is not yours.`;
  if (kind !== "fetch") return null;
  if (!isReply) return isGranted ? `What follows ${number}?` : "Still saving.";
  if (entries === 0) return "No new entry.";
  return entries === 1 ? `Entry ${number}.` : `Entries ${number - entries + 1} to ${number}.`;
}
