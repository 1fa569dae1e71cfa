/** Where the arrows of a diagram lie at the present, and where their labels may stand. */

import { along, type Point } from "../cluster-view/geometry.ts";
import type { Spot } from "./labels.ts";
import type { Arrow } from "./model.ts";
import { type Line, type Sheet, yOf } from "./sheet.ts";

/** The progress at which a message waits, and at which it is lost. */
const progresses = { waiting: 0.5, lost: 0.7 } as const;
/** The width of a line in pixels. */
const steepBelow = 100;
/** Rows that are this many pixels apart have room for further labels between them. */
const tallAbove = 110;
/** The height of the arc that a row sends to itself, in pixels. */
const arcHeight = 12;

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

/** The part of an arrow that lies before the present. Of an arc, it is the tangent from its control point to its tip. */
export function lineOf(sheet: Sheet, arrow: Arrow): Line {
  const { x, now, rows } = sheet;
  const [start, end, progress] = [arrow.start, arrow.end ?? now, progressOf(arrow)];
  const rowHeight = rows[0]?.height ?? 0;
  const toY = yOf(sheet, arrow.to);
  const fromY = yOf(sheet, arrow.from);
  const waitingY = toY - (Math.sign(toY - fromY) * Math.min(rowHeight, Math.abs(toY - fromY))) / 2;
  const y = waitingY + Math.abs(2 * progress - 1) * ((progress < progresses.waiting ? fromY : toY) - waitingY);
  const from = { x: x(start), y: fromY };
  const elapsed = end > now ? (now - start) / (end - start) : 1;
  const tip = along(from, { x: x(end), y }, elapsed);
  if (arrow.from !== arrow.to) return [from, tip];
  const part = progress * elapsed;
  const control = { x: (from.x + tip.x) / 2, y: y - 2 * arcHeight * part };
  return [control, { x: tip.x, y: y - 4 * arcHeight * part * (1 - part) }];
}

/** Where a message of a row to itself begins its arc; `undefined` for other messages. */
export function arcStartOf(sheet: Sheet, { from, to, start }: Arrow): Point | undefined {
  return from === to ? { x: sheet.x(start), y: yOf(sheet, from) } : undefined;
}

/** Spots between the rows: on a line, where it is clear what a label belongs to, or else beside it. */
export function spotsAlong({ rows, fontSize }: Sheet, [from, to]: Line): readonly Spot[] {
  const fromSender = to.y > from.y ? rows : rows.toReversed();
  // Steep lines have close neighbours, so their labels stand nearer to the sender, and leave the other half to the replies.
  const forward = Math.sign(to.y - from.y) / 2;
  const shifts = Math.abs(to.x - from.x) < steepBelow ? [-forward, forward, 0] : [0, -forward, forward];
  const isTall = (rows[0]?.height ?? 0) > tallAbove;
  const points = [...shifts, ...(isTall ? [-1.5, 1.5, -2.5, 2.5] : [])]
    .flatMap((shift) => fromSender.map(({ y, height }) => y + height / 2 + shift * (fontSize + 3)))
    .map((y) => (y - from.y) / (to.y - from.y))
    .filter((part) => part > 0 && part < 1)
    .map((part) => along(from, to, part));
  return points.flatMap((point) => ([0, 1, -1] as const).map((side) => ({ ...point, side, cost: side === 0 ? 0 : 3 })));
}
