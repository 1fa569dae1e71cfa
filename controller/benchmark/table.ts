/** Formats the results as a table. Its columns have fixed widths, so that each row can be printed when it is measured. */

import type { Paint } from "../base/paint.ts";
import { grouped } from "../base/words.ts";
import type { Layout } from "./choices.ts";
import type { Cost } from "./cost.ts";
import type { Figure } from "./figure.ts";
import type { Row, Unit } from "./row.ts";

/** What is known of a table before its first row. */
export type TableShape = {
  readonly adrift: string;
  readonly peer: string | null;
  readonly layouts: readonly Layout[];
  /** Whether to leave room for rates of a million a second. */
  readonly isWide: boolean;
};

const titles: { readonly [Each in Layout]: string } = {
  "one-broker": "One broker for all boards",
  "inbox-per-board": "A broker on each board",
};

const whatWidth = 26;

/** The title and the names of the columns, each ended by a line feed. */
export function headText(shape: TableShape, paint: Paint): string {
  const title = shape.layouts.map((each) => (shape.layouts.length > 1 ? `${each}: ` : "") + titles[each]).join(". ");
  const names = columnsOf(shape).map(([name]) => name);
  return `${paint("bold", title)}\n${paint("bold", lineOf(shape, "", names))}\n`;
}

/** One line, and another for a cost. The first ends with the row's layout and peer if the table has several. */
export function rowText(shape: TableShape, row: Row): string {
  const { what, layout, inFlight, unit, ratio, loadShare, peerName = shape.peer } = row;
  const figures = (["adrift", "peer"] as const).flatMap((side) => [
    median(row[side], unit),
    spread(row[side], unit),
    row[side] === null ? "" : percent(loadShare[side]),
  ]);
  const line = lineOf(shape, what, [inFlight === null ? "" : grouped(inFlight), ...figures, ratio?.toFixed(2) ?? ""]);
  const labels = [...(shape.layouts.length > 1 ? [layout] : []), ...(peerName === shape.peer ? [] : [peerName])];
  return `${[line, ...labels].join("  ").trimEnd()}\n${row.cost === undefined ? "" : costText(row.cost)}`;
}

function costText({ payloads, bytes, processorUs }: Cost): string {
  const shown = (value: number | null): string => (value === null ? "-" : withDecimals(value));
  return `  each: ${shown(payloads)} payloads, ${shown(bytes)} bytes, ${shown(processorUs)} µs of CPU time\n`;
}

type Column = readonly [name: string, widthMin: number];

function columnsOf({ adrift, peer, isWide }: TableShape): readonly Column[] {
  const side = (name: string): Column[] => [
    [name, isWide ? 11 : 9],
    ["spread", isWide ? 19 : 14],
    ["load", 0],
  ];
  return [["in flight", 0], ...side(adrift), ...(peer === null ? [] : [...side(peer), ["ratio", 0] as const])];
}

/** Aligns each cell with the right edge of its column. A cell that is too long uses the padding of its neighbours. */
function lineOf(shape: TableShape, what: string, cells: readonly string[]): string {
  let [line, edge] = [what, whatWidth];
  for (const [at, [name, widthMin]] of columnsOf(shape).entries()) {
    edge += 2 + Math.max(name.length, widthMin);
    line = line.trimEnd();
    line += ` ${cells[at] ?? ""}`.padStart(edge - line.length);
  }
  return line;
}

function percent(share: number | null): string {
  return share === null ? "-" : `${Math.round(100 * share)} %`;
}

function median(figure: Figure | null, unit: Unit): string {
  return figure === null ? "-" : `${rounded(figure.median, unit)}${symbols[unit]}`;
}

/** The lowest and the highest of all rounds. */
function spread(figure: Figure | null, unit: Unit): string {
  return figure === null ? "" : `${rounded(figure.least, unit)}-${rounded(figure.most, unit)}`;
}

const symbols: { readonly [Each in Unit]: string } = {
  "operations a second": "/s",
  milliseconds: " ms",
  megabytes: " MB",
};

function rounded(value: number, unit: Unit): string {
  return unit === "milliseconds" ? withDecimals(value) : grouped(value);
}

function withDecimals(value: number): string {
  return value >= 100 ? grouped(value) : value.toFixed(value >= 10 ? 1 : 2);
}
