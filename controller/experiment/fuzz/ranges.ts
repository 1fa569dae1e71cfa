/** Draws numbers from ranges that span several orders of magnitude, including their ends. */

import type { Random } from "../../../device/random.ts";

/** Draws from `min` through `max`. Each end has a chance of one in six, since bugs gather there. */
export function drawWithEnds(random: Random, min: number, max: number): number {
  if (random.chance(1, 3)) return random.pick([min, max]);
  // Each doubling is equally likely, so that small values are as frequent as large ones.
  const starts = [min];
  for (let start = Math.max(1, 2 * min); start < max; start *= 2) starts.push(start);
  const start = random.pick(starts);
  return random.between(start, Math.min(Math.max(1, 2 * start), max) + 1);
}

/** Returns a setting's usual value, or one from `min` through `max`. */
export type Vary = (usual: number, min: number, max: number) => number;

/** A seed varies no setting, a few, or most: an extreme setting can hide the bugs that another one shows. */
export function drawVary(random: Random): Vary {
  const eighths = random.pick([0, 1, 2, 5]);
  return (usual, min, max) => (random.chance(eighths, 8) ? drawWithEnds(random, min, max) : usual);
}
