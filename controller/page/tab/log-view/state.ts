/** The logs and values of all boards at any moment of a film. Needs no browser, so stories' conditions can use it. */

import type { Film } from "../../film/film.ts";
import { spanAt } from "../bench/board-state.ts";
import { entriesIn, type LoggedEntry } from "../logs.ts";

/** `compacted`: committed, and contained in the board's snapshot. */
export type ShownEntry = LoggedEntry & { readonly state: "uncommitted" | "committed" | "compacted" };

/** What a leader knows about a follower. `next` is `null` with pull, and on real benches. */
export type ShownProgress = { readonly leader: string; readonly match: number; readonly next: number | null };

export type BoardLog = {
  readonly board: string;
  /** The indexes of the last entry, the last committed one, and the last one in the snapshot. */
  readonly last: number;
  readonly committed: number;
  readonly snapshot: number;
  /** The requested entries, in order. */
  readonly entries: readonly ShownEntry[];
  /** The entries that the board has removed within `overwrittenForUs`, in order. */
  readonly overwritten: readonly LoggedEntry[];
  /** The values that the board has applied, the latest change first. None while it is off. */
  readonly values: ReadonlyMap<string, string>;
  /** The view of the leader that it follows, or else of the latest leader; `null` for leaders, and without one. */
  readonly progress: ShownProgress | null;
};

/** How long a removed entry stays visible, in the run's time. */
export const overwrittenForUs = 5_000_000;
const entriesMax = 100;

/** The logs of all boards, in the order of the bench, each with its last 100 entries. */
export function logsAt(film: Film, atUs: number, countMax = entriesMax): readonly BoardLog[] {
  return film.bench.boards.map(({ name }) => boardLogAt(film, name, atUs, countMax));
}

/** The log of one board, with its last `countMax` entries. */
export function boardLogAt(film: Film, board: string, atUs: number, countMax = entriesMax): BoardLog {
  const place = film.placeOf(board);
  const { last, committed, snapshot } = endAt(film, place, atUs);
  const isOff = spanAt(film.spansOf(board), atUs).state === "down";
  return {
    board,
    last,
    committed,
    snapshot,
    entries: entriesAt(film, board, atUs, last - countMax + 1, last),
    overwritten: overwrittenAt(film, place, atUs),
    values: isOff ? new Map() : valuesAt(film, place, atUs),
    progress: progressAt(film, place, atUs),
  };
}

/** A board's entries from index `from` to `to`, as far as it has them. */
export function entriesAt(film: Film, board: string, atUs: number, from: number, to: number): readonly ShownEntry[] {
  const place = film.placeOf(board);
  const { rows, last, committed, snapshot } = endAt(film, place, atUs);
  return entriesIn(film, place, rows, from, Math.min(to, last)).map((entry) => {
    const state = entry.index <= snapshot ? "compacted" : entry.index <= committed ? "committed" : "uncommitted";
    return { ...entry, state };
  });
}

function endAt({ logs }: Film, place: number, atUs: number) {
  const rows = logs[place]?.countBefore(atUs + 1) ?? 0;
  const value = (name: "last" | "committed" | "snapshot"): number => logs[place]?.column(name)[rows - 1] ?? 0;
  return { rows, last: value("last"), committed: value("committed"), snapshot: value("snapshot") };
}

function overwrittenAt(film: Film, place: number, atUs: number): readonly LoggedEntry[] {
  const log = film.logs[place];
  if (log === undefined) return [];
  const [lasts, rows] = [log.column("last"), log.countBefore(atUs + 1)];
  const removed = new Map<number, LoggedEntry>();
  for (let row = Math.max(1, log.countBefore(atUs - overwrittenForUs)); row < rows; row += 1) {
    const [before, kept] = [lasts[row - 1] ?? 0, lasts[row] ?? 0];
    // Only a new disk loses a snapshot, and nothing has overwritten its entries.
    if (kept >= before || kept < (log.column("snapshot")[row - 1] ?? 0)) continue;
    const to = Math.min(before, kept + entriesMax);
    const present = entriesIn(film, place, rows, kept + 1, Math.min(to, lasts[rows - 1] ?? 0));
    for (const [at, entry] of entriesIn(film, place, row, kept + 1, to).entries()) {
      // A board may lose an entry in a crash, and receive it again.
      const isBack = present[at]?.term === entry.term && present[at]?.command === entry.command;
      if (!isBack && entry.term !== 0) removed.set(entry.index, entry);
    }
  }
  return [...removed.values()].sort((one, other) => one.index - other.index);
}

function valuesAt({ values, texts }: Film, place: number, atUs: number): ReadonlyMap<string, string> {
  const [found, seen] = [new Map<string, string>(), new Set<string>()];
  const rows = values[place];
  if (rows === undefined) return found;
  const [keys, numbers] = [rows.column("key"), rows.column("value")];
  for (let row = rows.countBefore(atUs + 1) - 1; row >= 0; row -= 1) {
    const [key, value] = [texts.at(keys[row] ?? 0), texts.at(numbers[row] ?? 0)];
    if (key === null) break;
    if (value !== null && !seen.has(key)) found.set(key, value);
    seen.add(key);
  }
  return found;
}

function progressAt(film: Film, place: number, atUs: number): ShownProgress | null {
  const spans = film.summary.boards.map((each) => spanAt(each, atUs));
  const own = spans[place];
  const leaders = spans.filter(({ state }) => state === "leader").sort((one, other) => other.term - one.term);
  const followed = leaders.find(({ term }) => term === own?.term) ?? leaders[0];
  if (own?.state === "leader" || followed === undefined) return null;
  return progressSeenBy(film, spans.indexOf(followed), place, atUs);
}

/** A leader's record of a follower's log in its present term. Both are given by their indexes in the bench. */
export function progressSeenBy(film: Film, leader: number, follower: number, atUs: number): ShownProgress | null {
  const { bench, summary, progress } = film;
  const [spans = [], rows] = [summary.boards[leader], progress[follower]];
  if (rows === undefined) return null;
  const { term } = spanAt(spans, atUs);
  const sinceUs = spans.find((span) => span.state === "leader" && span.term === term)?.fromUs;
  const first = rows.countBefore(sinceUs ?? 0);
  for (let row = rows.countBefore(atUs + 1) - 1; row >= first; row -= 1) {
    if (rows.column("leader")[row] !== leader) continue;
    const [match = 0, next = 0] = [rows.column("match")[row], rows.column("next")[row]];
    return { leader: bench.boards[leader]?.name ?? "", match, next: next === 0 ? null : next };
  }
  return null;
}
