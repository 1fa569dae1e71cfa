/** Formats the results as a table. */

import { alignedRows, grouped } from "../base/words.ts";
import type { Paint } from "../report/paint.ts";
import type { Layout } from "./choices.ts";
import { layouts } from "./choices.ts";
import type { Figure } from "./figure.ts";
import type { Row, Unit } from "./row.ts";
import type { SpeedReport } from "./speed.ts";

/** A table for each layout that was measured, its lines ended by line feeds. */
export function tableText(report: SpeedReport, paint: Paint): string {
  return layouts
    .map((layout) => ({ layout, rows: report.rows.filter((row) => row.layout === layout) }))
    .filter(({ rows }) => rows.length > 0)
    .map(({ layout, rows }) => `${paint("bold", titles[layout])}\n${tableOf({ ...report, rows }, paint)}`)
    .join("\n");
}

const titles: { readonly [Each in Layout]: string } = {
  "one-broker": "One broker for all boards",
  "inbox-per-board": "A broker on each board",
};

function tableOf({ adrift, peer, rows }: SpeedReport, paint: Paint): string {
  const hasSeveral = rows.some(({ peerName = peer }) => peerName !== peer);
  const theirs = peer === null ? [] : [hasSeveral ? "peer" : peer, "spread", "ratio"];
  const lines = [
    ["", "in flight", adrift, "spread", ...theirs],
    ...rows.map((row) => [...cellsOf(row, peer !== null), ...(hasSeveral ? [row.peerName ?? ""] : [])]),
  ];
  const [first = "", ...rest] = alignedRows(lines).map((line) => line.trimEnd());
  return `${[paint("bold", first), ...rest].join("\n")}\n`;
}

function cellsOf({ what, inFlight, unit, adrift, peer, ratio }: Row, hasPeer: boolean): readonly string[] {
  return [
    what,
    inFlight === null ? "" : grouped(inFlight),
    median(adrift, unit),
    spread(adrift, unit),
    ...(hasPeer ? [median(peer, unit), spread(peer, unit), ratio === null ? "" : ratio.toFixed(2)] : []),
  ];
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
  if (unit !== "milliseconds" || value >= 100) return grouped(value);
  return value.toFixed(value >= 10 ? 1 : 2);
}
