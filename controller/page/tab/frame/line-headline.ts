/** Shortens a line of a run's story to a headline. */

import type { StoryLine } from "../../../base/story-line.ts";
import type { Film } from "../../film/film.ts";
import { spanAt } from "../bench/board-state.ts";

/** The line's first sentence. After an election, it also names an old leader that has not stepped down by `nowUs`. */
export function lineHeadline({ bench, summary }: Film, { kind, text }: StoryLine, nowUs: number): string {
  const first = text.replace(/\. .*/s, ".");
  if (kind !== "elected") return first;
  const [old, newer] = summary.boards
    .map((spans, board) => ({ ...spanAt(spans, nowUs), name: bench.boards[board]?.name }))
    .filter(({ state }) => state === "leader")
    .sort((one, other) => one.term - other.term);
  return old && newer && old.term < newer.term ? `${first} ${old.name} still believes that it leads.` : first;
}
