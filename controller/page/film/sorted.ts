/** Sorted lists of numbers. */

import { countLeading } from "../../../device/lists.ts";

/** Inserts a number into a sorted list. Fast if it belongs near the end. */
export function insert(sorted: number[], value: number): void {
  let at = sorted.length;
  while (at > 0 && (sorted[at - 1] ?? 0) > value) at -= 1;
  sorted.splice(at, 0, value);
}

/** How many numbers of a sorted list are at most `value`. */
export function countUntil(sorted: readonly number[], value: number): number {
  return countLeading(sorted, (each) => each <= value);
}
