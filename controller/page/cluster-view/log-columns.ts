/** Aligns logs: an index has the same place on every board, so that a missing or different entry stands out. */

import type { Cell } from "./model.ts";
import { textWidth } from "./text-width.ts";
import { symbolWidth } from "./variant.tsx";

/** The place of an index. One that `isShort` has no room for text. */
type Column = { readonly index: number; readonly width: number; readonly isShort: boolean };

/** A cell in its column. An overwritten entry and its successor each take half of its height. */
export type PlacedCell = Cell & Column & { readonly left: number; readonly isHalf: boolean };

const gap = 2;

/** The width that a cell needs, with the font sizes of `panel.css`. */
export function cellWidth({ index, text, variant }: Cell): number {
  const words = isStacked(text) ? Math.max(...text.split(" ").map((word) => textWidth(word, 11))) : textWidth(text, 13);
  return 9 + textWidth(String(index), 11) + symbolWidth(variant) + (text === "" ? 0 : 2 + words);
}

/** Whether a text takes two small lines, as "new client" does. That leaves room for the entries that matter. */
export function isStacked(text: string): boolean {
  return /^[a-z]{3,} [a-z]{5,}$/.test(text);
}

/** Places the end of a log among all logs. If it is so far behind that it has no cell in their columns, it shows its last index. */
export function placeCells(log: readonly Cell[], all: readonly (readonly Cell[])[], room: number): PlacedCell[] {
  const placed: PlacedCell[] = [];
  let left = 0;
  for (const column of columnsOf(all.flat(), room)) {
    const cells = log.filter(({ index }) => index === column.index);
    for (const cell of cells) placed.push({ ...cell, ...column, left, isHalf: cells.length > 1 });
    left += column.width + gap;
  }
  if (placed.length > 0) return placed;
  return log.slice(-1).map((cell) => ({ ...cell, left: 0, width: shortWidth(cell), isShort: true, isHalf: false }));
}

function shortWidth(cell: Cell): number {
  return cellWidth({ ...cell, text: "" });
}

/** Earlier columns lose their text, and then their place. */
function columnsOf(cells: readonly Cell[], room: number): readonly Column[] {
  const columns: Column[] = [];
  let free = room;
  for (const index of new Set(cells.map((cell) => cell.index).sort((one, other) => other - one))) {
    const own = cells.filter((cell) => cell.index === index);
    const whole = Math.min(room, Math.max(...own.map(cellWidth)));
    const isShort = whole > free;
    const width = isShort ? Math.max(...own.map(shortWidth)) : whole;
    if (width > free) break;
    columns.unshift({ index, width, isShort });
    free -= width + gap;
  }
  return columns;
}
