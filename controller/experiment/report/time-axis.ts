/** The time axis of the drawings in reports. */

import { type Markup, markup } from "./markup.ts";

/** Converts times to positions. */
export type Scale = { readonly x: (us: number) => number; readonly endUs: number };

/** Vertical lines at round times, with their labels below `bottom`. */
export function axis({ x, endUs }: Scale, top: number, bottom: number): Markup {
  const steps = [0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1_800, 3_600];
  const step = steps.find((each) => endUs / (each * 1_000_000) <= 18) ?? 7_200;
  const ticks = Array.from({ length: Math.floor(endUs / (step * 1_000_000)) + 1 }, (_, at) => at * step);
  return markup`<g class="axis">${ticks.map((tick) => {
    const at = x(tick * 1_000_000);
    return markup`<line x1="${at}" x2="${at}" y1="${top}" y2="${bottom}"/><text x="${at}" y="${bottom + 17}">${rounded(tick)} s</text>`;
  })}</g>`;
}

/** Rounds a position to a tenth of a pixel. */
export function rounded(number: number): number {
  return Math.round(number * 10) / 10;
}
