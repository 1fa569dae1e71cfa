/** Searches in sorted lists. */

/** How many of the sorted numbers are less than `limit`. */
export function countBelow(sorted: readonly (number | bigint)[], limit: number | bigint): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? limit) < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
