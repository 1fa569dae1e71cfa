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
  return matches(small, large);
}

/** Equal for values that differ only in the order of their elements. */
export function unorderedText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(outputText).sort()}]`;
  if (!isPlain(value)) return outputText(value);
  return outputText(Object.fromEntries(Object.entries(value).map(([name, part]) => [name, unorderedText(part)])));
}

function isPartOf(small: ArrayLike<unknown>, large: ArrayLike<unknown>, growth: Growth): boolean {
  if (small.length > large.length) return false;
  if (growth === "unordered" || growth === "anywhere") return hasAll(large, small);
  const from = growth === "at the start" ? large.length - small.length : 0;
  for (let at = 0; at < small.length; at += 1) if (!matches(small[at], large[from + at])) return false;
  return true;
}

/** In any order, since a model may accept the elements of a set in any. */
function hasAll(large: ArrayLike<unknown>, small: ArrayLike<unknown>): boolean {
  const left = new Map<string, number>();
  for (const text of Array.from(large, outputText)) left.set(text, (left.get(text) ?? 0) + 1);
  return Array.from(small).every((element) => {
    const text = outputText(element);
    const count = left.get(text) ?? 0;
    left.set(text, count - 1);
    return count > 0 || (mayOmit(element) && Array.from(large).some((other) => matches(element, other)));
  });
}

/** Whether two values are equal, except where the first omits what a model cannot predict, such as an element's timestamp. */
function matches(given: unknown, whole: unknown): boolean {
  if (given === whole || given === undefined || given === null) return true;
  if (isPlain(given) && isPlain(whole))
    return Object.entries(given).every(([name, part]) => matches(part, whole[name]));
  if (Array.isArray(given) && Array.isArray(whole)) {
    return given.length === whole.length && given.every((part, at) => matches(part, whole[at]));
  }
  return outputText(given) === outputText(whole);
}

function mayOmit(value: unknown): boolean {
  return value === undefined || typeof value === "object";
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
