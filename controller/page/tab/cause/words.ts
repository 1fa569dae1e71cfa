/** Parts of the sentences that explain events. */

import type { Film } from "../../film/film.ts";

export function nameOf({ bench }: Film, board: number): string {
  return bench.boards[board]?.name ?? "?";
}

export function milliseconds(us: number): string {
  return `${(us / 1_000).toFixed(1)} ms`;
}
