/** The pictures of the labs as data. A terminal shows them as text, and the page draws them. */

import { alignedRows } from "../../base/words.ts";
import type { BoardSpan } from "../analysis/chronicle.ts";
import type { Timeline } from "./lanes.ts";

export type Figure = EventsFigure | LogsFigure | TableFigure | LanesFigure;

/** A row for each node, in which time goes from left to right. */
export type EventsFigure = {
  readonly kind: "events";
  readonly nodes: readonly string[];
  readonly events: readonly FigureEvent[];
};

/** `●`: the node does something. `▶`: a message arrives. */
export type FigureEvent = { readonly node: string; readonly mark: "●" | "▶"; readonly text: string };

/** A row for each board, and a column for each index from `firstIndex` on. */
export type LogsFigure = { readonly kind: "logs"; readonly firstIndex: number; readonly rows: readonly LogRow[] };

export type LogRow = {
  readonly name: string;
  /** The terms of Raft's entries, or the values of an event log's records. `null`: the board is gone. */
  readonly entries: readonly (number | string)[] | null;
  readonly remark: string;
};

/** The first cell of each row is its name. */
export type TableFigure = {
  readonly kind: "table";
  readonly headings: readonly string[] | null;
  readonly rows: readonly (readonly string[])[];
};

/** The roles of each node over time. */
export type LanesFigure = Pick<Timeline, "endUs" | "wrong"> & {
  readonly kind: "lanes";
  readonly lanes: readonly (readonly [node: string, spans: readonly BoardSpan[]])[];
};

/** A picture in both forms. */
export type Pictured = { readonly picture: readonly string[]; readonly figures: readonly Figure[] };

/** A figure together with its text. A run that has ended before its first event has neither. */
export function pictured(figure: Exclude<Figure, LanesFigure>): Pictured {
  if (figure.kind === "events" && figure.events.length === 0) return { picture: [], figures: [] };
  return { picture: linesOf(figure), figures: [figure] };
}

/** The logs of boards, from their first entries on. */
export function picturedLogs(rows: readonly LogRow[]): Pictured {
  return pictured({ kind: "logs", firstIndex: 1, rows });
}

function linesOf(figure: Exclude<Figure, LanesFigure>): readonly string[] {
  switch (figure.kind) {
    case "events":
      return figure.nodes.map((node) => `${node}  ${figure.events.map((event) => eventText(event, node)).join("")}──`);
    case "logs":
      return figure.rows.map(({ name, entries, remark }) => {
        const log = entries === null ? "" : entries.map((entry) => `[${entry}]`).join("") || "no entries";
        return [name, log, remark].filter((part) => part !== "").join("  ");
      });
    case "table":
      return figure.headings === null
        ? figure.rows.map((row) => row.join("  "))
        : alignedRows([figure.headings, ...figure.rows]);
    default:
      return figure satisfies never;
  }
}

/** An event in the row of `node`. In the rows of other nodes, it takes the same room. */
function eventText({ node, mark, text }: FigureEvent, row: string): string {
  const shown = `──${mark} ${text} `;
  return node === row ? shown : "─".repeat(shown.length);
}
