/** Marks a split on the table: a line between the sides, with the size of each. */

import type { Film } from "../../film/film.ts";
import type { Row } from "../table/layout.ts";
import { isWithholding, sidesAt } from "./split.ts";

type SplitLinesProps = {
  readonly film: Film;
  readonly nowUs: number;
  readonly rows: readonly Row[];
  readonly width: number;
};

/** Between lower rows, a label would cover the names of the boards. */
const labelledFromPx = 40;

export function SplitLines({ film, nowUs, rows, width }: SplitLinesProps) {
  const sides = sidesAt(film, nowUs);
  // A single board behind a cut cable needs no more than that cable.
  const isByBrokers = isWithholding(film, nowUs);
  if (sides.length !== 2 || (!isByBrokers && sides.some((side) => side.length === 1))) return null;
  const boards = rows.filter(({ kind }) => kind === "board");
  const sideOf = ({ name }: Row) => sides.find((side) => side.includes(name)) ?? [];
  const words = (row: Row): string => {
    const { length } = sideOf(row);
    return `${length}: ${2 * length > boards.length ? "majority" : "too few"}`;
  };
  return (
    <g class="split-lines">
      {boards.map((below, at) => {
        const above = boards[at - 1];
        if (above === undefined || sideOf(above) === sideOf(below)) return null;
        const y = below.y - below.height / 2;
        const line = `M0 ${y}H${width + 32}`;
        if (below.height < labelledFromPx) return <path key={below.name} d={line} />;
        return (
          <g key={below.name}>
            <path d={line} />
            <rect x={28} y={y - 8} width={width - 36} height={16} rx={8} />
            <text x={width / 2 + 10} y={y + 4.5}>
              {`↑ ${words(above)} | ↓ ${words(below)}`}
            </text>
          </g>
        );
      })}
    </g>
  );
}
