/** For learners' nodes only: draws the contents of messages, and highlights those that explain a contradiction. */

import { type Label, writeLabels } from "../../diagram/labels.ts";
import { messageAt } from "../../film/film-message.ts";
import { type Drawing, placeView, rowOf, type TimelineView } from "./drawing.ts";
import { drawChosenMessages, isClose } from "./messages.ts";

const chosenWidth = 2.5;
/** In rows shorter than this, texts would cover the row above. */
const rowHeightMin = 40;
/** The distance from a row to its texts, in pixels. */
const textDistance = 16;

export function drawMessageTexts(canvas: CanvasRenderingContext2D, view: TimelineView): void {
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
  const { film, x, fontSize } = drawing;
  const messages = rows.map((row) => messageAt(film, row)).toSorted((one, other) => one.sentUs - other.sentUs);
  const labels = messages.map(({ from, sentUs, number }): Label => {
    const y = (rowOf(drawing, from)?.y ?? 0) - textDistance;
    return { text: texts[number] ?? "", size: fontSize - 3, spots: [{ x: x(sentUs), y, side: 1 }] };
  });
  writeLabels(drawing, labels);
}
