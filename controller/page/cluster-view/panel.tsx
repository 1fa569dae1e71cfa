/** The panel of a board or a client: what is written on it. */

import { inTerm } from "../tab/theme.ts";
import { cellWidth, isStacked, type PlacedCell, placeCells } from "./log-columns.ts";
import type { Cell, Dial, Line, Machine, Tally } from "./model.ts";
import { shrunkTo, textWidth } from "./text-width.ts";
import { symbolWidth, VariantSymbol } from "./variant.tsx";

/** The sizes in `panel.css`. */
const heights = { title: 26, head: 43, value: 26, line: 19, log: 28, foot: 3 } as const;
const widths = { padding: 12, dial: 40, timer: 48, mark: 15 } as const;

/** The height of a panel, without the hardware around it. */
export function panelHeightOf(machine: Machine): number {
  const { dial, role, lines = [], log } = machine;
  const body = (hasValueRow(machine) ? heights.value : 0) + heights.line * lines.length + (log ? heights.log : 0);
  return (dial || role ? heights.head : heights.title) + (body > 0 ? body + heights.foot : 0);
}

/** Above a log, the value matters less, and stands beside the title. */
function hasValueRow({ value, log }: Machine): boolean {
  return value !== undefined && log === undefined;
}

type MachinePanelProps = {
  readonly machine: Machine;
  readonly width: number;
  /** The logs with which its own is aligned. */
  readonly logs: readonly (readonly Cell[])[];
};

/** Text that is too long for its line shrinks. */
export function MachinePanel({ machine, width, logs }: MachinePanelProps) {
  const { lines = [], log } = machine;
  const room = width - widths.padding;
  return (
    <div class="panel-face">
      <Head machine={machine} room={room - (machine.dial ? widths.dial : 0)} />
      {hasValueRow(machine) && (
        <p class="panel-value-row" style={shrunkTo(room, valueWidth(machine))}>
          <Value {...machine} />
        </p>
      )}
      {lines.map((line) => (
        <PanelLine {...line} room={room} />
      ))}
      {log && (
        <p class="panel-log">
          {placeCells(log, logs, room).map((cell) => (
            <LogCell {...cell} />
          ))}
        </p>
      )}
    </div>
  );
}

function Head({ machine, room }: { readonly machine: Machine; readonly room: number }) {
  const { name, title = name, dial, role, value } = machine;
  const hasValue = value !== undefined && !hasValueRow(machine);
  const time = dial?.timer?.words ? <small>{dial.timer.words}</small> : null;
  const timeWidth = time ? widths.timer : 0;
  const titleWidth = textWidth(title, 17) + (hasValue ? valueWidth(machine) : timeWidth);
  const roleWidth = textWidth(role?.text ?? "", 14) + (hasValue ? timeWidth : 0);
  return (
    <div class="panel-head">
      {dial && <DialShape {...dial} />}
      <p class="panel-title" style={shrunkTo(room, titleWidth)}>
        <b>{title}</b> {hasValue ? <Value {...machine} /> : time}
      </p>
      {(dial || role) && (
        <p class={`panel-role ${role?.look ?? ""}`} style={shrunkTo(room, roleWidth)}>
          <span>{role?.text}</span>
          {hasValue && time}
        </p>
      )}
    </div>
  );
}

function valueWidth({ value = "", variant }: Machine): number {
  return textWidth(value, 17) + 2 * symbolWidth(variant) + 4;
}

function Value({ value, variant = 0 }: Machine) {
  return (
    <b {...inTerm(variant, "panel-value")} title={value}>
      <VariantSymbol variant={variant} />
      {value}
    </b>
  );
}

function DialShape({ text, look, timer }: Dial) {
  return (
    <svg class={`dial ${look}`} viewBox="-19 -19 38 38" role="img" aria-label={text || "dial"}>
      <circle class={timer ? "face track" : "face"} r={16} />
      {timer && (
        <circle
          class={timer.words === "" ? "timer rough" : "timer"}
          r={16}
          pathLength={1}
          stroke-dasharray={`${timer.share} 1`}
          transform="rotate(-90)"
        />
      )}
      <text dy="0.35em" font-size={text.length > 2 ? 12 : 17}>
        {text}
      </text>
    </svg>
  );
}

function PanelLine({ text, look = "plain", variant, tally, room }: Line & { readonly room: number }) {
  const width = symbolWidth(variant) + textWidth(text, 14) + (tally ? widths.mark * tally.of + 10 : 0);
  const [classes, style] = [`panel-line ${look}`, shrunkTo(room, width)];
  return (
    <p {...(variant ? inTerm(variant, classes, style) : { class: classes, style })} title={text}>
      <VariantSymbol variant={variant} />
      <span>{text}</span>
      {tally && <Marks {...tally} />}
    </p>
  );
}

/** The marks of a tally, which screen readers get in words. */
export function Marks({ count, of, needed, names = [] }: Tally) {
  const label = [`${count} of ${of}`, ...names, ...(needed ? [`${needed} needed`] : [])].join(", ");
  return (
    <span class="panel-tally" role="img" aria-label={label} title={label}>
      {Array.from({ length: of }, (_, at) => (
        <i class={`${at < count ? "counted" : ""} ${at === needed ? "spare" : ""}`} />
      ))}
    </span>
  );
}

/** An entry of a log, at its place in the row. */
export function LogCell(cell: PlacedCell) {
  const { index, text, tone = 0, variant, state, left, width, isShort, isHalf } = cell;
  const hasText = text !== "" && !isShort && !(isHalf && isStacked(text));
  const style = { "--left": `${left}`, "--width": `${width}`, ...(!isShort && shrunkTo(width, cellWidth(cell))) };
  return (
    <span
      {...inTerm(variant || tone, `cell ${state} ${isHalf ? "half" : ""}`, style)}
      title={`${index}: ${text} (${state === "open" ? "not final yet" : state})`}
    >
      <small>{index}</small>
      <VariantSymbol variant={variant} />
      {hasText && <span class={isStacked(text) ? "stacked" : ""}>{text}</span>}
    </span>
  );
}
