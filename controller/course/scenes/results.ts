/** Validates what a learner's functions return, before a check uses it. */

import type { Json } from "../../../device/json.ts";
import { grouped, shortened } from "../../base/words.ts";
import { copyFromLearner, LearnerMistake } from "../script/learner.ts";
import { printed } from "../script/printed.ts";

/** Converts the result of the function `name`. Throws a `LearnerMistake` if it is malformed. */
export type Reader<Result> = (result: unknown, name: string) => Result;

/** Far more values than any answer needs. A state that doubles at each merge gets here before it fills the heap. */
const valuesMax = 500_000;
const textLengthMax = 80;

/** For a function whose result is not used. */
export const ignoreResult: Reader<void> = () => undefined;

/** Accepts the results for which `isValid` holds. `expected` describes them. */
export function readerOf<Result>(expected: string, isValid: (result: unknown) => result is Result): Reader<Result> {
  return (result, name) => {
    if (isValid(result)) return result;
    throw wrongResult(name, result, expected);
  };
}

/** Accepts only `true` and `false`. */
export const readBoolean = readerOf("true or false", (result) => typeof result === "boolean");

/** Accepts a list, or any other iterable. */
export const readIterable = readerOf("a list", isIterable);

/** Accepts the numbers for which `isValid` holds. */
export function numberReader(expected: string, isValid = (result: number) => !Number.isNaN(result)): Reader<number> {
  return readerOf(expected, (result): result is number => typeof result === "number" && isValid(result));
}

/** Accepts an iterable that ends, and lists its items. */
export const readItems: Reader<readonly unknown[]> = (result, name) => {
  const items: unknown[] = [];
  for (const item of readIterable(result, name)) if (items.push(item) > valuesMax) throw tooLarge(name);
  return items;
};

/** Accepts what a network can carry, and copies it. `noun` is what messages call the value. */
export function readJson(result: unknown, name: string, noun = name): Json {
  const ancestors: object[] = [];
  let values = 0;
  function visit(value: unknown): void {
    values += 1;
    if (values > valuesMax) throw tooLarge(name);
    if (typeof value !== "object" || value === null) return;
    if (ancestors.includes(value)) {
      throw new LearnerMistake(`\`${name}\` returned a value that contains itself, which JSON cannot represent.`);
    }
    ancestors.push(value);
    for (const each of Array.isArray(value) ? value : Object.values(value)) visit(each);
    ancestors.pop();
  }
  visit(result);
  return copyFromLearner(result, noun);
}

/** Whether `for … of` accepts a value. */
export function isIterable(value: unknown): value is Iterable<unknown> {
  return typeof Object(value)[Symbol.iterator] === "function";
}

/** The mistake of a function that has returned `result` instead of `expected`. */
export function wrongResult(name: string, result: unknown, expected: string): LearnerMistake {
  return new LearnerMistake(`\`${name}\` returned ${valueText(result)}. It must return ${expected}.`);
}

/** Any value as a short text, with strings in quotes. */
export function valueText(value: unknown): string {
  if (typeof value === "function") return "a function";
  return shortened(typeof value === "string" ? JSON.stringify(value) : printed([value]), textLengthMax);
}

function tooLarge(name: string): LearnerMistake {
  return new LearnerMistake(`\`${name}\` returned more than ${grouped(valuesMax)} values. Does it keep duplicates?`);
}
