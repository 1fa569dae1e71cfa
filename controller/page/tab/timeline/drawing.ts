/** What the parts of the timeline have in common. */

import type { Sheet } from "../../diagram/sheet.ts";
import type { Film } from "../../film/film.ts";
import type { Theme } from "../theme.ts";
import type { Disconnection } from "./disconnections.ts";
import type { Row } from "./layout.ts";

/** What the timeline shows. */
export type TimelineView = {
  readonly film: Film;
  /** The moment at the right edge, and how much time fits into the width. */
  readonly nowUs: number;
  readonly spanUs: number;
  readonly width: number;
  readonly height: number;
  readonly rows: readonly Row[];
  readonly disconnections: readonly Disconnection[];
  readonly theme: Theme;
  /** Whether an explanation will be drawn on top of it. */
  readonly isExplained: boolean;
  /** The moment from which the time axis counts, and its name. Default: the start of the run. */
  readonly zero?: { readonly us: number; readonly name: string };
  /** For stories: only the boards' roles, or those with their terms. Default: also messages and commits. */
  readonly only?: "roles" | "terms";
  /** The size of text in pixels. */
  readonly fontSize: number;
};

/** A view with its board rows and its mapping from time to x. */
export type PlacedView = TimelineView & Pick<Sheet, "now" | "barHeight" | "x"> & { readonly boards: readonly Row[] };

/** A placed view and the canvas on which it is drawn. */
export type Drawing = PlacedView & { readonly canvas: CanvasRenderingContext2D };

/** The greatest height of a leader's bar, in pixels and as a fraction of its row. */
const bar = { max: 30, part: 0.6 } as const;

export function placeView(view: TimelineView): PlacedView {
  const { nowUs, spanUs, width, rows } = view;
  return {
    ...view,
    now: nowUs,
    barHeight: Math.min(bar.max, bar.part * (rows[0]?.height ?? 0)),
    boards: rows.filter(({ kind }) => kind === "board"),
    x: (atUs) => width - ((nowUs - atUs) / spanUs) * width,
  };
}

/** The row of the board with this index in the bench. */
export function rowOf({ film, boards }: PlacedView, board: number): Row | undefined {
  return boards.find(({ name }) => name === film.bench.boards[board]?.name);
}

/** The middle between two neighbouring boards. */
export function disconnectionY(boards: readonly Row[], after: number): number {
  return ((boards[after]?.y ?? 0) + (boards[after + 1]?.y ?? 0)) / 2;
}

/** The greatest height of a disconnection, in pixels and as a fraction of a row. */
const disconnectionBand = { max: 13, part: 0.24 } as const;

/** Half the height of a disconnection. */
export function disconnectionHalf(boards: readonly Row[]): number {
  return Math.min(disconnectionBand.max, disconnectionBand.part * (boards[0]?.height ?? 0)) / 2;
}

/** Fades all that was drawn so far. */
export function fade({ canvas, theme, width, height }: Drawing, alpha: number): void {
  canvas.globalAlpha = alpha;
  canvas.fillStyle = theme.paper;
  canvas.fillRect(0, 0, width, height);
  canvas.globalAlpha = 1;
}
