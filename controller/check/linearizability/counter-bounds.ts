/** The values that a counter can have while a read runs. */

import { countBelow } from "./sorted.ts";

/** A change that did not fail. Reads that begin after `certainAt` must count it; that may be infinite. */
export type CounterChange = { readonly delta: number; readonly beganAt: number; readonly certainAt: number };

/** The least and the greatest value for a read, and how many changes had begun by its end. */
export type CounterBounds = { readonly min: number; readonly max: number; readonly begun: number };

/** Returns the bounds for the times of a read: the certain changes, plus any of the others that had begun. */
export function counterBounds(changes: readonly CounterChange[]): (beganAt: number, endedAt: number) => CounterBounds {
  // Negated times turn "not after the end" into "not below", which includes equal times.
  const notBegun = sumsBefore(changes, ({ beganAt }) => -beganAt);
  const certain = sumsBefore(changes, ({ certainAt }) => certainAt);
  const all = notBegun(Number.POSITIVE_INFINITY);
  return (beganAt, endedAt) => {
    const [counted, later] = [certain(beganAt), notBegun(-endedAt)];
    return {
      min: counted.up + all.down - later.down,
      max: counted.down + all.up - later.up,
      begun: all.count - later.count,
    };
  };
}

/** The sums of the increments and of the decrements. */
type Sums = { readonly up: number; readonly down: number; readonly count: number };

function sumsBefore(
  changes: readonly CounterChange[],
  timeOf: (change: CounterChange) => number,
): (at: number) => Sums {
  const sorted = changes.toSorted((one, other) => timeOf(one) - timeOf(other) || 0);
  const times = sorted.map(timeOf);
  const none: Sums = { up: 0, down: 0, count: 0 };
  let last = none;
  const sums = sorted.map(({ delta }) => {
    last = { up: last.up + Math.max(delta, 0), down: last.down + Math.min(delta, 0), count: last.count + 1 };
    return last;
  });
  return (at) => sums[countBelow(times, at) - 1] ?? none;
}
