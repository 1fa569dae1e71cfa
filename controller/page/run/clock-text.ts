/** The time of a step. */

import { count } from "../../base/words.ts";

const unitsMs = { year: 365 * 86_400_000, day: 86_400_000, hour: 3_600_000 };

/** Examples: `1.896 s`, or `1 year + 0.002 s` in a case that outwaits all timers. */
export function clockText(atUs: number): string {
  const parts: string[] = [];
  let restMs = Math.round(atUs / 1_000);
  for (const [unit, ms] of Object.entries(unitsMs)) {
    if (restMs >= ms) parts.push(count(Math.floor(restMs / ms), unit));
    restMs %= ms;
  }
  return [...parts, `${(restMs / 1_000).toFixed(3)} s`].join(" + ");
}
