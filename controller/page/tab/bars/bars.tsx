/** Operations as bars from request to answer, with the moments at which they take effect, and the value over time. */

import type { Bar, BarChart } from "../../cluster-view/bar-chart.ts";

export function Bars({ bars, end, row }: BarChart) {
  const share = (time: number): string => `${(100 * time) / end}%`;
  const span = (from: number, to = end) => ({ left: share(from), width: share(to - from) });
  const rowOf = ({ label, from, to, isOpen, moment, mark, control }: Bar, at: number) => (
    <div key={at} class="bars-row" data-mark={mark}>
      <p style={{ "--from": share(from) }} aria-hidden={control !== undefined}>
        <span>
          {label} {mark === "wrong" && "✗"}
        </span>
      </p>
      <i class="bars-span" style={span(from, to)} />
      {isOpen && <i class="bars-open" style={span(to)} />}
      {moment !== undefined && <i class="bars-dot" style={{ left: share(moment) }} />}
      {control}
    </div>
  );
  return (
    <div class="bars">
      <div class="bars-rows">
        {bars.map((bar, at) => (bar === null ? <div key={at} class="bars-row" /> : rowOf(bar, at)))}
      </div>
      {row && (
        <ol aria-label={`${row.name} over time`}>
          {row.values.map(({ from, text }, at) => (
            <li key={at} style={span(from, row.values[at + 1]?.from)}>
              {text}
            </li>
          ))}
        </ol>
      )}
      <p>
        <b>{row?.name}</b> time →
      </p>
    </div>
  );
}
