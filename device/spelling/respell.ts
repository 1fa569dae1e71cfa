/** Rewrites the keys and values of a file into the spelling of its schema. */

import { type $ZodType, safeParse } from "zod/v4/core";
import { alternatives, type Shape, shapeOf } from "./shapes.ts";
import { amountIn, unitOfKey } from "./units.ts";
import { findWord, plainText, plainWord } from "./words.ts";

type Entry = readonly [key: string, value: unknown];

/**
 * The value with `Duration` for `duration`, `Pi-1` for `pi-1`, `"5"` for 5 and the like corrected. What is valid stays as
 * it is, and so does what has no single meaning: the schema then reports it.
 */
export function respell(value: unknown, schema: $ZodType): unknown {
  if (safeParse(schema, value).success) return value;
  return conform(value, [shapeOf(schema)], "");
}

/** @param key the setting that has this value */
function conform(value: unknown, allowed: readonly unknown[], key: string): unknown {
  const shapes = allowed.flatMap(alternatives);
  if (shapes.length === 0) return value;
  if (Array.isArray(value)) {
    const items = shapes.map((shape) => shape.items);
    return value.map((item) => conform(item, items, key));
  }
  if (typeof value === "object" && value !== null) return conformMapping(Object.entries(value), shapes);
  // Zero is the one duration that needs no unit.
  if (value === 0 && shapes.every(({ type }) => type === "string")) return "0";
  if (typeof value !== "string") return value;
  const readings = shapes.map((shape) => readAs(value, shape, key)).filter((reading) => reading !== undefined);
  return readings.includes(value) ? value : (readings[0] ?? value);
}

function conformMapping(entries: readonly Entry[], shapes: readonly Shape[]): unknown {
  const known = [...new Set(shapes.flatMap(({ properties = {} }) => Object.keys(properties)))];
  const taken = new Set(entries.map(([key]) => key));
  const conformed = entries.flatMap(([typed, value]): readonly Entry[] => {
    const found = findWord(typed, known) ?? typed;
    // A second spelling of a key stays unknown, instead of replacing the first.
    const key = taken.has(found) ? typed : found;
    taken.add(key);
    const allowed = known.includes(key) ? shapes.flatMap(({ properties }) => alternatives(properties?.[key])) : [];
    const isCollection = allowed.length > 0 && allowed.every(({ type }) => type === "array" || type === "object");
    const isRequired = shapes.some(({ required }) => required?.includes(key));
    // As when all entries of `faults:` are commented out.
    if (value === null && isCollection && !isRequired) return [];
    return [[key, conform(value, allowed, key)]];
  });
  return Object.fromEntries(conformed);
}

/** The meaning of a text as a value of this shape; `undefined` if it has none. */
function readAs(text: string, { type, pattern, ...shape }: Shape, key: string): unknown {
  if (type === "integer" || type === "number") return readNumber(text, key);
  if (type === "boolean") return truths.get(plainWord(text));
  const words = shape.const === undefined ? shape.enum : [shape.const];
  if (words !== undefined) {
    const found = findWord(text, words.map(String));
    return words.find((word) => String(word) === found);
  }
  if (type !== "string") return undefined;
  if (pattern === undefined) return text;
  const plain = plainText(text).trim();
  // After a colon follows the label of a port, whose letter case matters.
  const spellings = [text, plain, plain.replace(/^[^:]*/, plainWord), plainWord(text)];
  return spellings.find((spelling) => new RegExp(pattern).test(spelling));
}

const truths = new Map([
  ...["true", "yes", "on"].map((word) => [word, true] as const),
  ...["false", "no", "off"].map((word) => [word, false] as const),
]);

function readNumber(text: string, key: string): number | undefined {
  const amount = amountIn(text, unitOfKey(key));
  return Number.isNaN(amount) ? undefined : amount;
}
