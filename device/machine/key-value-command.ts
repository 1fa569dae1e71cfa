/** The commands and queries of the machine `kv`, their limits and their validation. */

import { isDeeperThan, isObject, type Json, listOr, toAsciiJson } from "../json.ts";

/** A command, which changes the state. */
export type KeyValueCommand =
  /** Result: `null`. */
  | { readonly op: "write"; readonly key: string; readonly value: Json }
  /** Compare and swap: if the value equals `expected`, it becomes `next`. Result: whether it was swapped. */
  | { readonly op: "cas"; readonly key: string; readonly value: readonly [expected: Json, next: Json] }
  /** Appends to a string. Result: `null`. */
  | { readonly op: "append"; readonly key: string; readonly value: string }
  /** Adds to a number. Result: the sum. */
  | { readonly op: "add"; readonly key: string; readonly value: number }
  /** Result: whether the key existed. */
  | { readonly op: "delete"; readonly key: string };

/** A query, which reads the state. */
export type KeyValueQuery =
  /** Result: the value. */
  | { readonly op: "read"; readonly key: string }
  /**
   * Result: `{ value, version }`. The version is the index of the entry that last set the value, so it increases with
   * every change, even after a removal. It is 0 while the key is absent.
   */
  | { readonly op: "get"; readonly key: string };

/** The limits of the machine. Must be the same on all boards, because refusals are part of the replicated state. */
export type KeyValueLimits = {
  /** The longest key, in bytes of ASCII JSON, quotes included. */
  readonly keySizeBytesMax: number;
  /** The largest value, in bytes of ASCII JSON. */
  readonly valueSizeBytesMax: number;
  /** The deepest nesting of lists and objects in a value. Limited because values are processed recursively. */
  readonly valueDepthMax: number;
  readonly keysMax: number;
};

/** The default limits. */
export const keyValueLimits: KeyValueLimits = {
  keySizeBytesMax: 256,
  valueSizeBytesMax: 65_536,
  valueDepthMax: 32,
  keysMax: 1_048_576,
};

/** Returns what is wrong with a command in every state, or `null` if it is a `KeyValueCommand` within the limits. */
export function checkCommand(command: Json, limits: KeyValueLimits): string | null {
  if (!isObject(command)) return "A command is an object with an op and a key.";
  const { op, key, value } = command;
  const problem = checkKey(key, limits);
  if (problem !== null) return problem;
  switch (op) {
    case "write":
      return value === undefined ? "A write needs a value." : checkValue(value, limits);
    case "cas": {
      const [expected, next, ...more] = listOr(value);
      if (expected === undefined || next === undefined || more.length > 0) return "A cas needs [expected, next].";
      return checkValue(expected, limits) ?? checkValue(next, limits);
    }
    case "append":
      return typeof value === "string" ? checkValue(value, limits) : "An append needs a string.";
    case "add":
      return typeof value === "number" && isExact(value) ? null : `An add needs a number up to ${exactRange}.`;
    case "delete":
      return null;
    default:
      return "The op of a command is write, cas, append, add or delete.";
  }
}

/** Returns what is wrong with a query, or `null` if it is a `KeyValueQuery`. */
export function checkQuery(query: Json, limits: KeyValueLimits): string | null {
  if (!isObject(query)) return "A query is an object with an op and a key.";
  const { op, key } = query;
  return op === "read" || op === "get" ? checkKey(key, limits) : "The op of a query is read or get.";
}

/** Returns why a value exceeds the limits, or `null`. */
export function checkValue(value: Json, limits: KeyValueLimits): string | null {
  if (isDeeperThan(limits.valueDepthMax, value)) {
    return `The value has more than ${limits.valueDepthMax} lists and objects in each other.`;
  }
  if (sizeBytesExceeds(value, limits.valueSizeBytesMax)) {
    return `The value has more than ${limits.valueSizeBytesMax} bytes.`;
  }
  return null;
}

/** Whether a number is in the range in which all whole numbers are exact. */
export function isExact(value: number): boolean {
  return Math.abs(value) <= Number.MAX_SAFE_INTEGER;
}

/** The range of `isExact`, for messages. */
export const exactRange = "2^53 - 1, plus or minus";

function checkKey(key: Json | undefined, limits: KeyValueLimits): string | null {
  if (typeof key !== "string") return "The key is not a string.";
  return sizeBytesExceeds(key, limits.keySizeBytesMax)
    ? `The key has more than ${limits.keySizeBytesMax} bytes.`
    : null;
}

/** Whether the ASCII JSON of a value is longer than `limit`. Avoids the encoding where possible. */
function sizeBytesExceeds(value: Json, limit: number): boolean {
  if (typeof value === "string") {
    if (value.length * escapedCharacterBytes + quotesBytes <= limit) return false;
    if (withoutEscapes.test(value)) return value.length + quotesBytes > limit;
  }
  if (typeof value === "number" && numberBytesMax <= limit) return false;
  return toAsciiJson(value).length > limit;
}

/** Text that needs no escapes in JSON. */
const withoutEscapes = /^[ !#-[\]-~]*$/;

/** The longest encoding of one character, such as `\u00e9`. */
const escapedCharacterBytes = 6;
const quotesBytes = 2;

/** The longest encoding of a number, such as `-1.2345678901234567e-300`. */
const numberBytesMax = 24;
