/** The content of a machine's card. */

import { inTerm } from "../tab/theme.ts";
import type { Cell, Dial, Line, Machine } from "./model.ts";

/** The heights in `card.css`, in sixteenths of an em. */
const heights = { padding: 12, title: 24, line: 20, dial: 64, uprightDial: 44, log: 28, uprightCell: 22 } as const;
const uprightCells = 3;

export function cardHeightOf({ dial, value, lines = [], log }: Machine, isUpright: boolean): number {
  const text = heights.title + heights.line * lines.length;
  if (!isUpright) return heights.padding + Math.max(text, dial ? heights.dial : 0) + (log ? heights.log : 0);
  const more = (dial ? heights.uprightDial - heights.title : 0) + (value === undefined ? 0 : heights.title);
  return heights.padding + text + more + (log ? uprightCells * heights.uprightCell : 0);
}

type CardProps = { readonly machine: Machine; readonly width: number; readonly isUpright: boolean };

export function Card({ machine: { name, title = name, dial, value, lines = [], log }, width, isUpright }: CardProps) {
  return (
    <>
      {dial && <DialShape {...dial} />}
      <p class="card-title">
        <b>{title}</b> <small>{dial?.timer?.words}</small>
      </p>
      {value !== undefined && (
        <p class="card-value" title={value}>
          {value}
        </p>
      )}
      <div class="card-lines">
        {lines.map((line) => (
          <CardLine {...line} />
        ))}
      </div>
      {log && (
        <p class="card-log">
          {(isUpright ? log.slice(-uprightCells) : lastThatFit(log, width)).map((cell) => (
            <LogCell {...cell} />
          ))}
        </p>
      )}
    </>
  );
}

function DialShape({ text, look, timer }: Dial) {
  return (
    <svg class={`dial ${look}`} viewBox="-32 -32 64 64" role="img" aria-label={text || "dial"}>
      <circle class="face" r={21} />
      {timer && (
        <circle
          class={timer.words === "" ? "timer rough" : "timer"}
          r={28}
          pathLength={1}
          stroke-dasharray={`${timer.share} 1`}
          transform="rotate(-90)"
        />
      )}
      <text y={8} font-size={text.length > 2 ? 18 : 24}>
        {text}
      </text>
    </svg>
  );
}

function CardLine({ text, look = "plain", tally }: Line) {
  return (
    <p class={look} title={text}>
      <span>{text}</span>
      {tally && Array.from({ length: tally.of }, (_, at) => <i class={at < tally.count ? "counted" : ""} />)}
    </p>
  );
}

function LogCell({ index, text, tone = 0, state }: Cell) {
  return (
    <span
      {...inTerm(tone, `cell ${state}`)}
      title={`${index}: ${text} (${state === "open" ? "not final yet" : state})`}
    >
      <small>{index}</small>
      {text !== "" && <span>{text}</span>}
    </span>
  );
}

/** Earlier cells lose their text, and then their place. The widths are estimated, which spares a layout in each frame. */
function lastThatFit(log: readonly Cell[], width: number): readonly Cell[] {
  const widthOf = ({ index, text }: Cell): number =>
    9 * String(index).length + (text === "" ? 15 : 7.5 * text.length + 24);
  const shown: Cell[] = [];
  let left = width - 16;
  for (const whole of log.toReversed()) {
    const hasText = shown.length === 0 || (shown[0]?.text !== "" && widthOf(whole) <= left);
    const cell = hasText ? whole : { ...whole, text: "" };
    left -= widthOf(cell);
    if (left < 0 && shown.length > 0) break;
    shown.unshift(cell);
  }
  return shown;
}
