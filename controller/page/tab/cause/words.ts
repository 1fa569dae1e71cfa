/** Parts of the sentences that explain events. */

import type { Film } from "../../film/film.ts";
import type { FilmOperation } from "../../film/operation-list.ts";

export function nameOf({ bench }: Film, board: number): string {
  return bench.boards[board]?.name ?? "?";
}

/** An operation without its answer. */
export function questionOf({ text }: FilmOperation): string {
  return text.split(" → ", 1)[0] ?? text;
}

export function milliseconds(us: number): string {
  return `${(us / 1_000).toFixed(1)} ms`;
}
