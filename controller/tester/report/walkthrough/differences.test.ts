import { expect, test } from "vitest";
import { markDifferences } from "./differences.ts";

const marked = (text: string, other: string): string =>
  markDifferences(text, other)
    .map((part, at) => (at % 2 === 1 && part !== "" ? `«${part}»` : part))
    .join("");

test.each([
  ["a number", '200 {"n":17}', '200 {"n":12}', '200 {"n":«17»}'],
  ["two distant values", '{"a":1,"b":2,"c":3}', '{"a":7,"b":2,"c":8}', '{"a":«1»,"b":2,"c":«3»}'],
  ["a duplicate", "[1,2,2,3]", "[1,2,3]", "[1,2,«2,»3]"],
  ["another order", "[1,3,2,4]", "[1,2,3,4]", "[1,«3,2»,4]"],
  ["nothing in the text that lacks a value", "[1,3]", "[1,2,3]", "[1,3]"],
])("it marks %s", (_, text, other, expected) => {
  expect(marked(text, other)).toBe(expected);
});

test("given long lists, then both keep the surroundings of the missing element", () => {
  const all = Array.from({ length: 5_000 }, (_, at) => at);
  const [whole, lacking] = [JSON.stringify(all), JSON.stringify(all.toSpliced(2_500, 1))];
  expect(marked(whole, lacking)).toMatch(/^.{100,200}2499,«2500,»2501.{100,200}$/);
  expect(marked(lacking, whole)).toMatch(/^.{100,200}2499,2501.{100,200}$/);
});
