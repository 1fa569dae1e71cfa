/** The numbers of a node's answer, as a user's model sees them. */

import { isObject } from "../../../device/json.ts";
import { ExactNumber, magnitudeOf } from "../../../device/node/exact-json.ts";

/** Rounding would make different 64-bit ids equal, so these become bigints. */
export function withPlainNumbers(value: unknown): unknown {
  if (value instanceof ExactNumber) return magnitudeOf(value);
  if (Array.isArray(value)) return value.map(withPlainNumbers);
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([field, part]) => [field, withPlainNumbers(part)]));
}
