/** The end of a board's log, on the board itself. */

import type { ShownLog } from "../logs.ts";
import { inTerm } from "../theme.ts";

type SmallLogProps = {
  readonly log: ShownLog | undefined;
  /** The end of the longest log. */
  readonly last: number;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
};

/** No board has room for more entries. */
export const smallLogMax = 12;

/** This board's copies of the cluster's latest entries, with their indexes. One that is behind shows its own last entry first. */
export function SmallLog({ log, last, x, y, width, height }: SmallLogProps) {
  if (log === undefined) return null;
  const step = Math.max(22, 9 + 8 * String(last).length);
  const count = Math.max(0, Math.min(last, smallLogMax, Math.floor(width / step)));
  return (
    <g class="log">
      {Array.from({ length: count }, (_, at) => {
        const column = last - count + 1 + at;
        const index = at === 0 && log.last > 0 ? Math.min(column, log.last) : column;
        const left = x + at * step;
        if (index > log.last) {
          return <line key={at} x1={left + 6} x2={left + step - 9} y1={y + height / 2} y2={y + height / 2} />;
        }
        const isCommitted = index <= log.committed;
        const term = log.terms.at(index - log.last - 1) ?? 0;
        return (
          <g key={at} {...inTerm(term, isCommitted ? "committed" : "uncommitted")}>
            <rect x={left + 1} y={y} width={step - 5} height={height} rx={isCommitted ? 2 : 7} />
            <text x={left + step / 2 - 1.5} y={y + height / 2 + 4.5}>
              {index}
            </text>
          </g>
        );
      })}
    </g>
  );
}
