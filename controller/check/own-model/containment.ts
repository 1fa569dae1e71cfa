/** Whether one value can have grown into another: a list or a string by more elements, and a number by rising. */

import { isIterable, isPlain, outputText } from "./data.ts";
import type { Growth } from "./model.ts";

/** Holds for equal outputs, and is transitive. A missing value can grow into any other. */
export function canGrowInto(small: unknown, large: unknown, growth: Growth): boolean {
  if (small === large || small === undefined || small === null) return true;
  if (isNumeric(small) && isNumeric(large)) return small <= large;
  if ((typeof small === "string" && typeof large === "string") || (Array.isArray(small) && Array.isArray(large))) {
    return isPartOf(small, large, growth);
  }
  if (isPlain(small) && isPlain(large)) {
    return Object.entries(small).every(([name, part]) => canGrowInto(part, large[name], growth));
  }
  if (isKeyed(small) && isKeyed(large)) return canGrowInto(fieldsOf(small), fieldsOf(large), growth);
  return isSame(small, large);
}

/** Equal for values that differ only in the order of their elements. */
export function unorderedText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(outputText).sort()}]`;
  if (!isPlain(value)) return outputText(value);
  return outputText(Object.fromEntries(Object.entries(value).map(([name, part]) => [name, unorderedText(part)])));
}

function isPartOf(small: ArrayLike<unknown>, large: ArrayLike<unknown>, growth: Growth): boolean {
  const from = growth === "at the start" ? Math.max(0, large.length - small.length) : 0;
  let found = 0;
  for (let at = from; at < large.length && found < small.length; at += 1) {
    if (isSame(small[found], large[at])) found += 1;
    else if (growth === "at the end" || growth === "at the start") return false;
  }
  return found === small.length;
}

function isSame(one: unknown, other: unknown): boolean {
  return one === other || outputText(one) === outputText(other);
}

function isNumeric(value: unknown): value is number | bigint {
  return typeof value === "bigint" || (typeof value === "number" && !Number.isNaN(value));
}

type Keyed = { entries(): Iterable<readonly [unknown, unknown]> };

/** A `Map` or a `Set`, also of another realm. */
function isKeyed(value: unknown): value is Keyed {
  return typeof value === "object" && value !== null && isIterable(value) && /^(Map|Set)$/.test(value.constructor.name);
}

function fieldsOf(value: Keyed): object {
  return Object.fromEntries(Array.from(value.entries(), ([key, part]) => [outputText(key), { part, isPresent: true }]));
}
