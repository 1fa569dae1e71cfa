/** Detects whole numbers too large for exact JavaScript numbers. */

import type { Json } from "../../../device/json.ts";

/**
 * The first number beyond 2^53 - 1 in a value, at any depth; `null` if there is none. Beyond that, different whole
 * numbers become the same one, and a verdict on them would be worthless.
 */
export function largeNumberIn(value: Json | undefined): number | null {
  if (typeof value === "number") return Math.abs(value) > Number.MAX_SAFE_INTEGER ? value : null;
  if (typeof value !== "object" || value === null) return null;
  for (const part of Object.values(value)) {
    const large = largeNumberIn(part);
    if (large !== null) return large;
  }
  return null;
}
