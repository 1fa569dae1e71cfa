/** Draws the travel times of messages. */

import type { Random } from "../../../device/random.ts";
import type { Latency } from "../plan/settings.ts";

/** The base latency in virtual time, as on a fast network. It varies, so that messages can overtake each other. */
const networkUs = { min: 100, max: 1_000 };

/** Draws a travel time in microseconds. */
export function travelUs({ meanMs, distribution }: Latency, isRealTime: boolean, random: Random): number {
  const ownUs = isRealTime ? 0 : random.between(networkUs.min, networkUs.max);
  const meanUs = Math.round(meanMs * 1_000);
  switch (distribution) {
    case "constant":
      return meanUs + ownUs;
    case "uniform":
      return random.between(0, 2 * meanUs + 1) + ownUs;
    case "exponential":
      return Math.round(meanUs * exponential(random)) + ownUs;
    default:
      return distribution satisfies never;
  }
}

/**
 * Samples an exponential distribution with mean 1. It uses only comparisons (von Neumann's method), so the result is
 * the same on every machine.
 */
function exponential(random: Random): number {
  const precision = 1_000_000;
  for (let whole = 0; ; whole += 1) {
    const first = random.between(0, precision);
    let last = first;
    let falling = 1;
    for (let next = random.between(0, precision); next < last; next = random.between(0, precision)) {
      last = next;
      falling += 1;
    }
    if (falling % 2 === 1) return whole + first / precision;
  }
}
