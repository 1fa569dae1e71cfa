/** Searches in sorted lists. */

import { countLeading } from "../../../device/lists.ts";

/** How many of the sorted numbers are less than `limit`. */
export function countBelow(sorted: readonly (number | bigint)[], limit: number | bigint): number {
  return countLeading(sorted, (each) => each < limit);
}
