/**
 * Slows time while messages travel. A message takes half a millisecond and a timeout hundreds, so no single speed shows
 * both. The whole picture follows the slowed clock, so an effect never appears before its message has arrived.
 */

import { type Flight, legsOf, usualFlightUs } from "./flight.ts";

/** A part of a run that plays at one speed. */
export type Stretch = {
  readonly toUs: number;
  readonly lengthUs: number;
  /** How long it plays, in flights: 1 is the time to follow one message. 0 if nothing travels. */
  readonly flights: number;
};

/** Divides a period wherever a message starts or stops. The fastest message in a stretch sets its speed. */
export function stretchesOf(flights: readonly Flight[], fromUs: number, toUs: number): readonly Stretch[] {
  const legs = flights.flatMap(legsOf);
  const ends = [...new Set([...legs.flat().filter((atUs) => fromUs < atUs && atUs < toUs), toUs])];
  return ends
    .sort((one, other) => one - other)
    .map((endUs, at) => {
      const startUs = ends[at - 1] ?? fromUs;
      const lengthUs = endUs - startUs;
      const moving = legs.filter(([from, to]) => from <= startUs && endUs <= to).map(([from, to]) => to - from);
      // A message that is faster than the others may hurry, or it would hold all of them up.
      const flightUs = Math.max(Math.min(...moving), Math.min(usualFlightUs, Math.max(...moving)));
      return { toUs: endUs, lengthUs, flights: moving.length === 0 ? 0 : lengthUs / flightUs };
    });
}

/** The moment that playing reaches in a frame, if one flight lasts `flightMs` of real time. */
export function pacedUs(flights: readonly Flight[], { nowUs, usualToUs, elapsedMs }: Frame, flightMs: number): number {
  let leftMs = elapsedMs;
  for (const stretch of usualToUs > nowUs ? stretchesOf(flights, nowUs, usualToUs) : []) {
    const { toUs, lengthUs } = stretch;
    const durationMs = Math.max(stretch.flights * flightMs, (elapsedMs * lengthUs) / (usualToUs - nowUs));
    if (durationMs > leftMs) return toUs - lengthUs * (1 - leftMs / durationMs);
    leftMs -= durationMs;
  }
  return usualToUs;
}

/** One step of playing. `usualToUs` is the moment that it would reach if nothing travelled. */
export type Frame = { readonly nowUs: number; readonly usualToUs: number; readonly elapsedMs: number };
