/** What a board of Raft counts, as a line of its panel: votes, and copies of an entry. */

import type { Line } from "../../cluster-view/model.ts";
import type { Film } from "../../film/film.ts";
import { progressSeenBy } from "../log-view/state.ts";
import { ballotAt } from "./ballots.ts";

const plurals = { vote: "votes", "pre-vote": "pre-votes", copy: "copies" } as const;

/** The votes that a board has received, or else the one that it gave. `null` outside an election. */
export function voteLine(film: Film, board: number, nowUs: number): Line | null {
  const { votedFor, tally, isPreVote } = ballotAt(film, board, nowUs);
  const names = votedFor.map((each) => (each === board ? "itself" : film.bench.boards[each]?.name));
  if (names.length > 1) return { text: `voted: ${names.join(", ")}`, look: "wrong" };
  if (tally !== null) return tallyLine(film, isPreVote ? "pre-vote" : "vote", tally);
  return names.length === 0 ? null : { text: `voted for ${names[0]}` };
}

/** A leader's own copy of an entry, and those that its followers have acknowledged. */
export function copiesLine(film: Film, leader: number, index: number, nowUs: number): Line {
  const followers = [...film.bench.boards.keys()].filter(
    (board) => board !== leader && (progressSeenBy(film, leader, board, nowUs)?.match ?? 0) >= index,
  );
  return tallyLine(film, "copy", [leader, ...followers]);
}

function tallyLine({ bench: { boards } }: Film, unit: keyof typeof plurals, counted: readonly number[]): Line {
  const names = counted.map((board) => boards[board]?.name ?? "");
  const needed = Math.floor(boards.length / 2) + 1;
  const text = `${names.length} ${names.length === 1 ? unit : plurals[unit]}`;
  return { text, look: "strong", tally: { count: names.length, of: boards.length, needed, names } };
}
