/** Marks the moments when a leader committed an entry, if the timeline is zoomed in far enough. */

import { markRadii } from "../../diagram/shapes.ts";
import { font } from "../../diagram/sheet.ts";
import { campaignOf } from "../cause/film-event.ts";
import { textColourOn } from "../theme.ts";
import { type Drawing, type PlacedView, rowOf } from "./drawing.ts";
import { isClose } from "./messages.ts";

export type Commit = {
  readonly board: number;
  readonly term: number;
  /** The last entry that was committed at this moment. */
  readonly entry: number;
  readonly atUs: number;
};

/** The commits in the visible period. An explanation marks its own. */
export function commitsIn(view: PlacedView): readonly Commit[] {
  const { film, nowUs, spanUs } = view;
  if (!isClose(view) || view.isExplained) return [];
  return film.logs.flatMap((log, board) => {
    const [times, committed] = [log.column("atUs"), log.column("committed")];
    const found: Commit[] = [];
    for (let row = Math.max(1, log.countBefore(nowUs - spanUs)); row < log.countBefore(nowUs + 1); row += 1) {
      const [atUs, entry] = [times[row] ?? 0, committed[row] ?? 0];
      const span = film.summary.boards[board]?.findLast(({ fromUs }) => fromUs <= atUs);
      if (span?.state === "leader" && entry > (committed[row - 1] ?? 0))
        found.push({ board, term: span.term, entry, atUs });
    }
    return found;
  });
}

/** Writes the number of each committed entry on the leader's bar, unless it would cover an earlier mark. */
export function drawCommits(drawing: Drawing): void {
  const { canvas, film, theme, x, fontSize } = drawing;
  canvas.font = font(fontSize - 2, 700);
  canvas.textAlign = "center";
  /** By board: where its last number ends. */
  const ends = new Map<number, number>();
  for (const { board, term, entry, atUs } of commitsIn(drawing)) {
    const half = canvas.measureText(`✓${entry}`).width / 2;
    const campaign = campaignOf(film, board, atUs);
    const questionEnd = campaign === null ? Number.NEGATIVE_INFINITY : x(campaign.atUs) + markRadii.question;
    if (x(atUs) - half < Math.max(questionEnd, ends.get(board) ?? questionEnd)) continue;
    ends.set(board, x(atUs) + half);
    canvas.fillStyle = textColourOn(term, theme);
    canvas.fillText(`✓${entry}`, x(atUs), (rowOf(drawing, board)?.y ?? 0) + fontSize * 0.33);
  }
  canvas.textAlign = "left";
}
