import { expect, test } from "vitest";
import { copyOf } from "./copy.ts";

test('a copy keeps a field "__proto__", as JSON does', () => {
  const text = '{"a":1,"__proto__":{"b":2},"c":3}';
  expect(JSON.stringify(copyOf(JSON.parse(text), "state"))).toBe(text);
});

test("the advice for a map inside a list names no variable, and includes the way back", () => {
  expect(() => copyOf([1, new Map()], "state")).toThrow(
    '"state" holds a Map, which JSON cannot contain. Convert it with Array.from(…), and back with new Map(…).',
  );
});
