/** Reads a board's log at any moment of a film. */

import type { Film } from "../film/film.ts";

/** The end of a log. */
export type ShownLog = {
  readonly last: number;
  readonly committed: number;
  /** The terms of the entries from `last - terms.length + 1` to `last`. */
  readonly terms: readonly number[];
};

const noLog: ShownLog = { last: 0, committed: 0, terms: [] };

/** The log of a board at `atUs`, with the terms of at most `countMax` entries. */
export function logAt({ logs }: Film, board: number, atUs: number, countMax: number): ShownLog {
  const rows = logs[board];
  const count = rows?.countBefore(atUs + 1) ?? 0;
  if (rows === undefined || count === 0) return noLog;
  const lasts = rows.column("last");
  const termsOf = rows.column("term");
  const last = lasts[count - 1] ?? 0;
  const terms: number[] = [];
  // An entry's term comes from the latest row that added it. Entries above `left` were truncated later.
  let left = last;
  const first = Math.max(0, last - countMax);
  for (let row = count - 1; row >= 0 && left > first; row -= 1) {
    left = Math.min(left, lasts[row] ?? 0);
    const before = Math.max(first, row === 0 ? 0 : (lasts[row - 1] ?? 0));
    for (; left > before; left -= 1) terms.unshift(termsOf[row] ?? 0);
  }
  return { last, committed: rows.column("committed")[count - 1] ?? 0, terms };
}
