/** Where the arrows of a diagram lie at the present, and where their labels may stand. */

import { along } from "../table/geometry.ts";
import type { Spot } from "./labels.ts";
import type { Arrow } from "./model.ts";
import { type Line, type Sheet, yOf } from "./sheet.ts";

/** The progress at which a message waits, and at which it is lost. */
const progresses = { waiting: 0.5, lost: 0.7 } as const;
/** The width of a line in pixels. */
const steepBelow = 100;

/** What is known of a message at a moment. */
export function fateAt({ end, progress, isLost }: Arrow, now: number): "travels" | "lost" | "arrived" {
  if (end === null || end > now || progress !== undefined) return "travels";
  return isLost ? "lost" : "arrived";
}

/** How far an arrow has come at its end. */
export function progressOf({ end, progress, isLost }: Arrow): number {
  if (end === null) return progress ?? progresses.waiting;
  return progress ?? (isLost ? progresses.lost : 1);
}

/** The part of an arrow that lies before the present. A message of a row to itself comes down onto that row. */
export function lineOf(sheet: Sheet, arrow: Arrow): Line {
  const { x, now, rows } = sheet;
  const [start, end, progress] = [arrow.start, arrow.end ?? now, progressOf(arrow)];
  const rowHeight = rows[0]?.height ?? 0;
  const toY = yOf(sheet, arrow.to);
  const fromY = arrow.from === arrow.to ? toY - rowHeight / 3 : yOf(sheet, arrow.from);
  const waitingY = toY - (Math.sign(toY - fromY) * Math.min(rowHeight, Math.abs(toY - fromY))) / 2;
  const y = waitingY + Math.abs(2 * progress - 1) * ((progress < progresses.waiting ? fromY : toY) - waitingY);
  const from = { x: x(start), y: fromY };
  return [from, along(from, { x: x(end), y }, end > now ? (now - start) / (end - start) : 1)];
}

/** Spots between the rows: on a line, where it is clear what a label belongs to, or else beside it. */
export function spotsAlong({ rows, fontSize }: Sheet, [from, to]: Line): readonly Spot[] {
  const fromSender = to.y > from.y ? rows : rows.toReversed();
  // Steep lines have close neighbours, so their labels stand nearer to the sender, and leave the other half to the replies.
  const forward = Math.sign(to.y - from.y) / 2;
  const shifts = Math.abs(to.x - from.x) < steepBelow ? [-forward, forward, 0] : [0, -forward, forward];
  const points = shifts
    .flatMap((shift) => fromSender.map(({ y, height }) => y + height / 2 + shift * (fontSize + 3)))
    .map((y) => (y - from.y) / (to.y - from.y))
    .filter((part) => part > 0 && part < 1)
    .map((part) => along(from, to, part));
  return points.flatMap((point) => ([0, 1, -1] as const).map((side) => ({ ...point, side, cost: side === 0 ? 0 : 3 })));
}
