/** The numbers of a node's answer, as a user's model sees them. */

import { isObject } from "../../../device/json.ts";
import { ExactNumber, magnitudeOf } from "../../../device/node/exact-json.ts";

/** Rounding would make different 64-bit ids equal, so these become bigints. */
export function withPlainNumbers(value: unknown): unknown {
  return mapLeaves(value, (leaf) => (leaf instanceof ExactNumber ? magnitudeOf(leaf) : leaf));
}

/**
 * About one 64-bit id in a hundred has the digits of a `number`, and is parsed as one. So if any output has a bigint, all unsafe
 * integers become bigints. Those of a program that computes with `number` stay as they are.
 */
export function withOneIntegerType<Each extends { readonly output?: unknown }>(
  calls: readonly Each[],
): readonly Each[] {
  if (!calls.some(({ output }) => hasBigint(output))) return calls;
  const widened = (leaf: unknown) => (typeof leaf === "number" ? magnitudeOf(leaf) : leaf);
  return calls.map((call) => ({ ...call, output: withHiddenFieldsOf(call.output, mapLeaves(call.output, widened)) }));
}

/** Unlike `structuredClone`, it shares the strings, which may be large. */
export function copyOfFields<Fields extends object>(fields: Fields): Fields {
  return Object.assign(
    { ...fields },
    mapLeaves(fields, (leaf) => leaf),
  );
}

/** Keeps the headers of a response. */
function withHiddenFieldsOf(original: unknown, copy: unknown): unknown {
  if (!isObject(original) || !isObject(copy)) return copy;
  const fields = { ...Object.getOwnPropertyDescriptors(original), ...Object.getOwnPropertyDescriptors(copy) };
  return Object.defineProperties({}, fields);
}

function hasBigint(value: unknown): boolean {
  return typeof value === "object" && value !== null ? Object.values(value).some(hasBigint) : typeof value === "bigint";
}

function mapLeaves(value: unknown, change: (leaf: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map((part) => mapLeaves(part, change));
  if (!isObject(value) || value instanceof ExactNumber) return change(value);
  return Object.fromEntries(Object.entries(value).map(([field, part]) => [field, mapLeaves(part, change)]));
}
