/** Draws the figures of the labs, with the marks and colours of the bench. */

import type { ComponentChildren } from "preact";
import type { TraceStep } from "../../course/trace/trace.ts";
import type { EventsFigure, Figure, LanesFigure, TableFigure } from "../../experiment/report/figure.ts";
import { Place } from "../run/place.tsx";
import { inTerm } from "../tab/theme.ts";
import { ticksOf } from "../tab/time.ts";

/** A picture can overflow its container, and only a focusable element can be scrolled by keyboard. */
export function Picture({ children }: { readonly children: ComponentChildren }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <div class="picture" role="group" aria-label="Picture" tabIndex={0}>
      {children}
    </div>
  );
}

export function Figures({ figures = [] }: { readonly figures: readonly Figure[] | undefined }) {
  return (
    <>
      {/* The panels in the cluster view show the logs. */}
      {figures.map((figure, at) => figure.kind !== "logs" && <Picture key={at}>{viewOf(figure)}</Picture>)}
    </>
  );
}

function viewOf(figure: Exclude<Figure, { kind: "logs" }>) {
  switch (figure.kind) {
    case "events":
      return <Events {...figure} />;
    case "table":
      return <ClusterView {...figure} />;
    case "lanes":
      return <Lanes {...figure} />;
    default:
      return figure satisfies never;
  }
}

function Events({ nodes, events }: EventsFigure) {
  return (
    <table class="events">
      {nodes.map((name) => (
        <tr key={name}>
          <th scope="row">{name}</th>
          {events.map(({ node, mark, text }, at) => (
            <td key={at}>{node === name && <span class={mark === "▶" ? "arrives" : "acts"}>{text}</span>}</td>
          ))}
        </tr>
      ))}
    </table>
  );
}

/** The logs after each line of a schedule, as in Figure 8 of the Raft paper. */
export function AlignedLogs({ frames }: { readonly frames: readonly TraceStep[] }) {
  return (
    <div class="panels">
      <p class="small">The logs after each line. A box is an entry with its term, and is solid once it is applied.</p>
      {frames.map(({ text, place, panels, sides }) => (
        <figure>
          {panels.map(
            ({ name, log, look }) =>
              log && (
                <p>
                  {name}
                  {log.map(({ text: value, tone = 0, state }) => (
                    <span
                      {...inTerm(tone, `cell ${state}`)}
                      title={`${value}, ${state === "final" ? "applied" : "not applied"}`}
                    >
                      {tone} {value.startsWith('"') && value.slice(1, -1)}
                    </span>
                  ))}
                  <small>
                    {look === "strong" && "leads"} {sides.flat().includes(name) && <b>cut</b>}
                  </small>
                </p>
              ),
          )}
          <figcaption>
            <Place place={place} /> {text}
          </figcaption>
        </figure>
      ))}
    </div>
  );
}

function ClusterView({ headings, rows }: TableFigure) {
  return (
    <table class="results">
      {headings !== null && (
        <tr>
          {headings.map((heading) => (
            <th key={heading} scope="col">
              {heading}
            </th>
          ))}
        </tr>
      )}
      {rows.map(([name, ...cells]) => (
        <tr key={name}>
          <th scope="row">{name}</th>
          {cells.map((cell, at) => (
            <td key={at}>{cell}</td>
          ))}
        </tr>
      ))}
    </table>
  );
}

/** In the picture's own units, which are about pixels. */
const size = { width: 540, left: 36, right: 20, top: 24, row: 36, label: 110, spanMin: 5 } as const;

function Lanes({ lanes, endUs, wrong }: LanesFigure) {
  const length = size.width - size.left - size.right;
  const x = (atUs: number): number => size.left + (length * Math.min(atUs, endUs)) / Math.max(1, endUs);
  const y = (row: number): number => size.top + (row + 0.5) * size.row;
  const height = size.top + lanes.length * size.row;
  const wrongRow = lanes.findIndex(([node]) => node === wrong?.board);
  return (
    <figure>
      <svg class="lanes" viewBox={`0 0 ${size.width} ${height}`} aria-hidden="true">
        {ticksOf(0, Math.max(1, endUs), length * 1.5).map(({ atUs, label }) => (
          <g key={atUs} class="tick">
            <path d={`M${x(atUs)} ${size.top}V${height}`} />
            <text x={x(atUs)} y={16}>
              {label}
            </text>
          </g>
        ))}
        {lanes.map(([node, spans], row) => (
          <g key={node} transform={`translate(0 ${y(row)})`}>
            <text class="name" y={5}>
              {node}
            </text>
            {spans.map(({ state, term, isCutOff, fromUs, toUs }, at) => (
              <g key={at} {...inTerm(term, state)}>
                <path d={`M${Math.min(x(fromUs), x(toUs) - size.spanMin)} 0H${x(toUs)}`} />
                {isCutOff && <path class="cut-off" d={`M${x(fromUs)} -15H${x(toUs)}m0 30H${x(fromUs)}`} />}
                {state === "leader" && x(toUs) - x(fromUs) > 16 && (
                  <text x={x(fromUs) + 4} y={5}>
                    {x(toUs) - x(fromUs) > size.label ? `leads in term ${term}` : term}
                  </text>
                )}
              </g>
            ))}
          </g>
        ))}
        {wrong !== null && wrongRow !== -1 && (
          <path class="wrong" d={`M${x(wrong.atUs) + 3} ${y(wrongRow) - 6}l12 12m0-12l-12 12`} />
        )}
      </svg>
      <figcaption>
        Colour: the term. Thin line: follower. Thick bar: leader. Dots: candidate. Gap: down. Red: cut off.
      </figcaption>
    </figure>
  );
}
