/** Fits the rows and the time of a diagram into a box. */

import type { Size } from "../tab/size.ts";
import type { Sheet } from "./sheet.ts";

export type Layout = Pick<Sheet, "rows" | "fontSize" | "barHeight"> & {
  /** The width of the column of names, and of the room for labels after the present. */
  readonly left: number;
  readonly right: number;
  /** The width of one unit of time. */
  readonly unit: number;
};

/** The room for notes above the first row, and below the last. */
const margins = { usual: 26, least: 20 } as const;
/** Rows that are closer than this take room from the margins. */
const roomyGap = 36;
/** In pixels. Below the minimum, labels find no room between arrows. */
const units = { min: 52, max: 170 } as const;
const narrowBelow = 800;

/** The height at which this many rows have room for their labels. */
export function heightFor(rows: number): number {
  return 2 * margins.usual + Math.min(144, Math.max(80, 60 * (rows - 1)));
}

/** The time from 0 to `end` fills the width, unless it would be too dense to read and need not be shown at once. */
export function layOut(names: readonly string[], end: number, { width, height }: Size, showsAll = false): Layout {
  const isNarrow = width < narrowBelow;
  const fontSize = isNarrow ? 12 : 14;
  const left = (isNarrow ? 16 : 36) + 0.65 * fontSize * Math.max(0, ...names.map(({ length }) => length));
  const right = isNarrow ? 76 : 110;
  const margin = height < 2 * margins.usual + roomyGap * (names.length - 1) ? margins.least : margins.usual;
  const gap = (height - 2 * margin) / Math.max(1, names.length - 1);
  const rows = names.map((name, at) => ({ name, y: Math.round(margin + at * gap) + 0.5, height: gap }));
  const unit = Math.min(units.max, Math.max(showsAll ? 0 : units.min, Math.max(1, width - left - right) / end));
  return { rows, fontSize, barHeight: 7, left, right, unit };
}

/** How far to scroll, so that the present is visible with some of its past. It stays at `scrolled` if that will do. */
export function scrollFor({ left, right, unit }: Layout, width: number, now: number, scrolled: number): number {
  const room = width - left - right;
  return Math.round(Math.max(0, now * unit - room, Math.min(scrolled, now * unit - room / 3)));
}
