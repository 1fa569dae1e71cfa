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

/** An entry of a log. Where the film lacks it, `term` is 0 and `command` is `null`. */
export type LoggedEntry = { readonly index: number; readonly term: number; readonly command: string | null };

/** The log of a board at `atUs`, with the terms of at most `countMax` entries. */
export function logAt(film: Film, board: number, atUs: number, countMax: number): ShownLog {
  const rows = film.logs[board];
  const count = rows?.countBefore(atUs + 1) ?? 0;
  if (rows === undefined || count === 0) return noLog;
  const last = rows.column("last")[count - 1] ?? 0;
  const terms = entriesIn(film, board, count, last - countMax + 1, last).map(({ term }) => term);
  return { last, committed: rows.column("committed")[count - 1] ?? 0, terms };
}

/** The entries from index `from` to `to`, which a board has after the first `count` rows of its log. */
export function entriesIn(film: Film, board: number, count: number, from: number, to: number): readonly LoggedEntry[] {
  const rows = film.logs[board];
  if (rows === undefined) return [];
  const [lasts, terms, commands] = [rows.column("last"), rows.column("term"), rows.column("command")];
  const entries: LoggedEntry[] = [];
  let row = count - 1;
  for (let index = to; index >= Math.max(1, from); index -= 1) {
    // An entry comes from the latest row that added it.
    while (row > 0 && (lasts[row - 1] ?? 0) >= index) row -= 1;
    const isKnown = lasts[row] === index;
    const command = isKnown ? film.texts.at(commands[row] ?? 0) : null;
    entries.push({ index, term: isKnown ? (terms[row] ?? 0) : 0, command });
  }
  return entries.reverse();
}
