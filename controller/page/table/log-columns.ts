/** Aligns logs: an index has the same place on every board, so that a missing or different entry stands out. */

import type { Cell } from "./model.ts";
import { textWidth } from "./text-width.ts";
import { symbolWidth } from "./variant.tsx";

/** A cell in its column. One that `isShort` has room only for its index. */
export type PlacedCell = Cell & { readonly left: number; readonly width: number; readonly isShort: boolean };

type Column = { readonly key: number; readonly width: number; readonly isShort: boolean };

const gap = 2;

/** The width that a cell needs, with the font sizes of `card.css`. */
export function cellWidth({ index, text, variant }: Cell): number {
  const words = isStacked(text) ? Math.max(...text.split(" ").map((word) => textWidth(word, 11))) : textWidth(text, 13);
  return 9 + textWidth(String(index), 11) + symbolWidth(variant) + (text === "" ? 0 : 2 + words);
}

/** Whether a text takes two small lines, as "new leader" does. That leaves room for the entries that matter. */
export function isStacked(text: string): boolean {
  return /^[a-z]{3,} [a-z]{5,}$/.test(text);
}

/** Places the end of a log among all logs. If it is so far behind that it has no cell in their columns, it shows its last index. */
export function placeCells(log: readonly Cell[], all: readonly (readonly Cell[])[], room: number): PlacedCell[] {
  const placed: PlacedCell[] = [];
  let left = 0;
  for (const { key, width, isShort } of columnsOf(all, room)) {
    const cell = log.find((each, at) => keyOf(each, log[at + 1]) === key);
    if (cell !== undefined) placed.push({ ...cell, left, width, isShort });
    left += width + gap;
  }
  if (placed.length > 0) return placed;
  return log.slice(-1).map((cell) => ({ ...cell, left: 0, width: cellWidth({ ...cell, text: "" }), isShort: true }));
}

/** An overwritten entry has a column of its own, before its successor. */
function keyOf({ index }: Cell, next: Cell | undefined): number {
  return next?.index === index ? index - 0.5 : index;
}

/** Earlier columns lose their text, and then their place. */
function columnsOf(logs: readonly (readonly Cell[])[], room: number): readonly Column[] {
  const cells = logs.flatMap((log) => log.map((cell, at) => ({ ...cell, key: keyOf(cell, log[at + 1]) })));
  const columns: Column[] = [];
  let free = room;
  for (const key of new Set(cells.map((cell) => cell.key).sort((one, other) => other - one))) {
    const own = cells.filter((cell) => cell.key === key);
    const whole = Math.min(room, Math.max(...own.map(cellWidth)));
    const isShort = whole > free;
    const width = isShort ? Math.max(...own.map((cell) => cellWidth({ ...cell, text: "" }))) : whole;
    if (width > free) break;
    columns.unshift({ key, width, isShort });
    free -= width + gap;
  }
  return columns;
}
