import { expect, test } from "vitest";
import { Values } from "./values.ts";

test("given values, then only equal ones have equal numbers, also long texts with the same end", () => {
  const values = new Values();
  const end = "x".repeat(200);
  const all = [null, 1, "1", "", "a", `a${end}`, `b${end}`, `c${end}`, `ab${end}`, end, [1], { a: 1, b: 2 }];
  const states = all.map((value) => values.stateOf(value));
  expect(new Set(states).size).toBe(all.length);
  expect(structuredClone(all).map((value) => values.stateOf(value))).toEqual(states);
  expect(states.map((state) => values.valueOf(state))).toEqual(all);
});
