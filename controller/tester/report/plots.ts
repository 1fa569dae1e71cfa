/** Plots the latencies and the rate of a run's requests over time, with its faults. */

import { grouped, seconds } from "../../base/words.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { type Markup, markup } from "../../experiment/report/markup.ts";
import { axis, rounded, type Scale } from "../../experiment/report/time-axis.ts";
import type { NodeFault } from "../plan/faults/kinds.ts";
import type { RecordedRun } from "../run/result.ts";
import type { ReportedRun } from "./figures.ts";
import type { StableElement } from "./stable-latency.ts";

/** Sizes in the drawing's own units, which are pixels on a wide page. */
const width = 1160;
const left = 70;
const right = 20;
const faultRow = 16;
const top = 24;
const bottom = 190;
const axisHeight = 26;
const labelUnit = 6.4;
const intervalsMax = 40;

const outcomes = [
  ["ok", "ok"],
  ["fail", "failed"],
  ["info", "outcome unknown"],
] as const;

/** A mark for each type of request: its sign in the legend, and its path from its centre. */
const marks = [
  ["○", "m-2.2 0a2.2 2.2 0 1 0 4.4 0a2.2 2.2 0 1 0-4.4 0"],
  ["×", "m-2.2-2.2l4.4 4.4m0-4.4l-4.4 4.4"],
  ["△", "m0-3l2.7 5h-5.4z"],
  ["□", "m-2-2h4v4h-4z"],
] as const;

/** What all plots of a run share. */
type Frame = { readonly scale: Scale; readonly faults: readonly NodeFault[] };

/** The vertical axis of a plot. */
type Heights = {
  readonly y: (value: number) => number;
  readonly ticks: readonly (readonly [value: number, label: string])[];
};

/** A section for each plot; none without requests. The final requests, which follow a quiet time, are left out. */
export function testPlots({ result, costs }: ReportedRun): readonly Markup[] {
  const { faults } = result;
  const calls = result.calls.filter(({ isFinal }) => !isFinal);
  if (calls.length === 0) return [];
  const endUs = calls.reduce((latest, call) => Math.max(latest, endOf(call)), 1);
  const frame = { scale: scaleUpTo(endUs), faults };
  return [
    latencyPlot(calls, frame),
    ratePlot(calls, frame),
    ...(costs.stable.length === 0 ? [] : [stablePlot(costs.stable, frame)]),
  ];
}

/** A row for each node, with a stroke at each line of its log, and a line across all at `wrongUs`. */
export function logPlot(result: RecordedRun, wrongUs: number | null): Markup {
  const { nodes, faults, events, logLines = [] } = result;
  const frame = { scale: scaleUpTo(Math.max(1, events.at(-1)?.atUs ?? 0)), faults };
  const y = (row: number): number => heightAt(1 - (row + 0.5) / nodes.length);
  const strokes = logLines.map(({ node, atUs }) => `${pointAt(atUs, y(nodes.indexOf(node)) - 5, frame)}v10`);
  const x = wrongUs === null ? null : frame.scale.x(wrongUs);
  const wrong =
    x === null
      ? []
      : [
          markup`<g class="wrong"><line x1="${x}" x2="${x}" y1="${top}" y2="${bottom}"/><circle cx="${x}" cy="${top}" r="5"/></g>`,
        ];
  const legend = [
    markup`<li><i class="tick ok"></i>a line of the log</li>`,
    ...wrong.map(() => markup`<li><i class="wrong"></i>the violation</li>`),
  ];
  const heights = { y, ticks: nodes.map((node, row) => [row, node] as const) };
  return plot("Logs of the nodes", frame, heights, [scatter("ok", strokes), ...wrong], legend);
}

function scaleUpTo(endUs: number): Scale {
  return { x: (us) => rounded(left + Math.min(1, Math.max(0, us / endUs)) * (width - left - right)), endUs };
}

function latencyPlot(calls: readonly Call[], frame: Frame): Markup {
  const latencyOf = (call: Call) => endOf(call) - call.invokedAtUs;
  const heights = logarithmic(calls.map(latencyOf));
  const types = [...new Set(calls.map(({ request }) => request.type ?? ""))].sort();
  const markOf = (type = "") => marks[types.indexOf(type) % marks.length] ?? marks[0];
  const paths = outcomes.map(([outcome]) => {
    const those = calls.filter((call) => call.outcome === outcome);
    const points = those.map(
      (call) => pointAt(call.invokedAtUs, heights.y(latencyOf(call)), frame) + markOf(call.request.type)[1],
    );
    return scatter(outcome, points);
  });
  const signs = types.map((type) => markup`<li>${markOf(type)[0]} ${type}</li>`);
  return plot("Latency of requests", frame, heights, paths, [...outcomeLegend, ...signs]);
}

/** Counts each request when it ends, so that a stall shows as a gap. */
function ratePlot(calls: readonly Call[], frame: Frame): Markup {
  const { scale } = frame;
  // Several requests in each interval keep the line from jumping between 0 and 1.
  const intervals = Math.min(intervalsMax, Math.ceil(calls.length / 8));
  const intervalUs = scale.endUs / intervals;
  const lines = outcomes.flatMap(([outcome]) => {
    const rates = new Array<number>(intervals).fill(0);
    for (const call of calls.filter((each) => each.outcome === outcome)) {
      const at = Math.min(intervals - 1, Math.floor(endOf(call) / intervalUs));
      rates[at] = (rates[at] ?? 0) + 1_000_000 / intervalUs;
    }
    return rates.some((rate) => rate > 0) ? [{ outcome, rates }] : [];
  });
  const heights = linear(Math.max(...lines.flatMap(({ rates }) => rates)), "");
  const paths = lines.map(({ outcome, rates }) => {
    const steps = rates.map(
      (rate, at) => `${at === 0 ? `M${left} ` : "V"}${heights.y(rate)}H${scale.x((at + 1) * intervalUs)}`,
    );
    return markup`<path class="rate ${outcome}" d="${steps.join("")}"/>`;
  });
  return plot("Requests completed per second", frame, heights, paths, outcomeLegend);
}

function stablePlot(stable: readonly StableElement[], frame: Frame): Markup {
  const heights = linear(
    stable.reduce((most, { latencyMs }) => Math.max(most, latencyMs), 0),
    " ms",
  );
  const points = stable.map(
    ({ knownAtUs, latencyMs }) => pointAt(knownAtUs, heights.y(latencyMs), frame) + marks[0][1],
  );
  return plot("Stable latency: until a value is visible on all nodes", frame, heights, [scatter("ok", points)], []);
}

const outcomeLegend = outcomes.map(([look, meaning]) => markup`<li><i class="tick ${look}"></i>${meaning}</li>`);

function plot(
  title: string,
  frame: Frame,
  { y, ticks }: Heights,
  paths: readonly Markup[],
  legend: readonly Markup[],
): Markup {
  const grid = ticks.map(
    ([value, label]) =>
      markup`<g class="axis"><line x1="${left}" x2="${width - right}" y1="${y(value)}" y2="${y(value)}"/></g><text class="name" x="${left - 8}" y="${y(value) + 4}">${label}</text>`,
  );
  return markup`<section><h2>${title}</h2><div class="scrolled">
<svg class="timeline" viewBox="0 0 ${width} ${bottom + axisHeight}" role="img" aria-label="${title}">
${axis(frame.scale, top, bottom)}${grid}${frame.faults.map((fault) => faultMark(fault, frame))}<g class="client">${paths}</g>
</svg></div><ul class="legend">${legend}</ul></section>`;
}

function faultMark(fault: NodeFault, { scale: { x }, faults }: Frame): Markup {
  const { kind, text, fromUs, toUs } = fault;
  const isCovered = faults.slice(0, faults.indexOf(fault)).some((earlier) => earlier.toUs > fromUs);
  const from = x(fromUs);
  const wide = Math.max(1.5, rounded(x(toUs) - from));
  const label =
    !isCovered && wide > 10 + kind.length * labelUnit ? markup`<text x="${from + 5}" y="12">${kind}</text>` : null;
  return markup`<g class="fault"><title>${seconds(fromUs)}: ${text}</title>
<rect class="shade" x="${from}" y="0" width="${wide}" height="${bottom}"/>
<rect class="bar" x="${from}" y="0" width="${wide}" height="${faultRow}" rx="2"/>${label}</g>`;
}

function pointAt(atUs: number, y: number, { scale }: Frame): string {
  return `M${Math.round(scale.x(atUs))} ${Math.round(y)}`;
}

/** One path without duplicates, to keep the reports of long runs small. */
function scatter(outcome: Call["outcome"], points: readonly string[]): Markup {
  return markup`<path class="points ${outcome}" d="${[...new Set(points)].join("")}"/>`;
}

/** An axis from 0 to a round value. */
function linear(most: number, unit: string): Heights {
  const power = 10 ** Math.floor(Math.log10(Math.max(most / 4, 1)));
  const step = ([1, 2, 5].find((factor) => factor * power * 4 >= most) ?? 10) * power;
  const steps = Math.max(1, Math.ceil(most / step));
  return {
    y: (value) => heightAt(value / (steps * step)),
    ticks: Array.from({ length: steps + 1 }, (_, at) => [at * step, `${grouped(at * step)}${unit}`]),
  };
}

/** An axis over the powers of ten around these durations. */
function logarithmic(durationsUs: readonly number[]): Heights {
  const powerOf = (us: number) => Math.log10(Math.max(1, us));
  const low = Math.floor(powerOf(durationsUs.reduce((least, us) => Math.min(least, us))));
  const high = Math.floor(powerOf(durationsUs.reduce((most, us) => Math.max(most, us)))) + 1;
  return {
    y: (us) => heightAt((powerOf(us) - low) / (high - low)),
    ticks: Array.from({ length: high - low + 1 }, (_, at) => 10 ** (low + at)).map((us) => [
      us,
      us < 1_000_000 ? `${us / 1_000} ms` : `${us / 1_000_000} s`,
    ]),
  };
}

function heightAt(share: number): number {
  return rounded(bottom - share * (bottom - top));
}

/** When the answer came, or the client stopped waiting. */
function endOf({ completedAtUs, gaveUpAtUs, invokedAtUs }: Call): number {
  return completedAtUs ?? gaveUpAtUs ?? invokedAtUs;
}
