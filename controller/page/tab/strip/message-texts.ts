/** For learners' nodes only: draws the contents of messages, and highlights those that explain a contradiction. */

import { messageAt } from "../../film/film-message.ts";
import { type Drawing, font, placeView, rowOf, type StripView } from "./drawing.ts";
import { drawChosenMessages, isClose } from "./messages.ts";

const chosenWidth = 2.5;
/** In rows shorter than this, texts would cover the row above. */
const rowHeightMin = 40;
/** The distance between two texts on a row, and from a row to its texts, in pixels. */
const gaps = { between: 12, above: 12 } as const;

export function drawMessageTexts(canvas: CanvasRenderingContext2D, view: StripView): void {
  const { film, nowUs, spanUs, isExplained } = view;
  const { messageTexts, contradiction } = film.summary;
  if (messageTexts === undefined || isExplained) return;
  const drawing: Drawing = { ...placeView(view), canvas };
  if (contradiction !== null && contradiction.atUs <= nowUs) {
    const { messages = [] } = contradiction;
    drawChosenMessages(drawing, new Map(messages.map((row) => [row, chosenWidth])));
    // Nodes that pass a message on send the same text.
    const texts = new Set<number>();
    const firsts = messages.filter((row) => {
      const { number } = messageAt(film, row);
      return !texts.has(number) && texts.add(number);
    });
    drawTexts(drawing, messageTexts, firsts);
  } else if (isClose(drawing) && (drawing.boards[0]?.height ?? 0) >= rowHeightMin) {
    const first = film.messages.countBefore(nowUs - spanUs);
    const count = film.messages.countBefore(nowUs) - first;
    const rows = Array.from({ length: count }, (_, place) => first + place);
    drawTexts(drawing, messageTexts, rows);
  }
}

/** Writes each message's text above its sender's row, once for all receivers, where there is room. */
function drawTexts(drawing: Drawing, texts: readonly string[], rows: readonly number[]): void {
  const { canvas, film, theme, x, fontSize } = drawing;
  canvas.font = font(fontSize - 3, 560);
  /** By sender: where its last text ends. */
  const ends = new Map<number, number>();
  const messages = rows.map((row) => messageAt(film, row)).toSorted((one, other) => one.sentUs - other.sentUs);
  for (const { from, sentUs, number } of messages) {
    const left = x(sentUs) + 4;
    const y = rowOf(drawing, from)?.y;
    const text = texts[number] ?? "";
    if (y === undefined || left < (ends.get(from) ?? 0)) continue;
    const { width } = canvas.measureText(text);
    canvas.fillStyle = theme.paper;
    canvas.fillRect(left - 2, y - gaps.above - fontSize * 0.8, width + 4, fontSize);
    canvas.fillStyle = theme.ink;
    canvas.fillText(text, left, y - gaps.above);
    ends.set(from, left + width + gaps.between);
  }
}
