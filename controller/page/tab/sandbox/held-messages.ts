/** Draws the messages that the user has dropped or delayed, at every zoom. */

import { fillHead, font, strokeLine } from "../../diagram/sheet.ts";
import { type Drawing, rowOf } from "../timeline/drawing.ts";

const crossPx = 7;

export function drawHeldMessages(drawing: Drawing): void {
  const { canvas, film, theme, x, nowUs, fontSize } = drawing;
  for (const { from, to, sentUs, atUs, delayUs } of film.summary.heldMessages ?? []) {
    const [sender, receiver] = [rowOf(drawing, from), rowOf(drawing, to)];
    if (sender === undefined || receiver === undefined || atUs > nowUs) continue;
    const endUs = atUs + (delayUs ?? 0);
    const start = { x: x(sentUs), y: sender.y };
    // A dropped message ends short of its receiver.
    const targetY = receiver.y - (delayUs === null ? 0.35 * receiver.height * Math.sign(receiver.y - sender.y) : 0);
    const done = Math.min(1, (nowUs - sentUs) / Math.max(1, endUs - sentUs));
    const end = { x: x(Math.min(endUs, nowUs)), y: start.y + (targetY - start.y) * done };
    const colour = delayUs === null ? theme.cut : theme.ink;
    canvas.strokeStyle = colour;
    canvas.lineWidth = 3;
    strokeLine(canvas, start, end);
    const text = delayUs === null ? "dropped" : `${delayUs / 1_000} ms late`;
    canvas.font = font(fontSize - 1, 700);
    const { width } = canvas.measureText(text);
    const y = targetY - (delayUs === null ? 0 : 0.35 * receiver.height * Math.sign(receiver.y - sender.y));
    const left = start.x - width - 2 * crossPx;
    canvas.fillStyle = theme.paper;
    canvas.fillRect(left - 4, y - 0.7 * fontSize, width + 8, 1.4 * fontSize);
    canvas.fillStyle = colour;
    canvas.fillText(text, left, y + 0.33 * fontSize);
    if (delayUs !== null) fillHead(canvas, start, end);
    else {
      for (const dy of [-crossPx, crossPx]) {
        strokeLine(canvas, { x: end.x - crossPx, y: end.y - dy }, { x: end.x + crossPx, y: end.y + dy });
      }
    }
  }
}
