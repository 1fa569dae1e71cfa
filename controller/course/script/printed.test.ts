import { expect, test } from "vitest";
import { printed } from "./printed.ts";

test("values are printed as in a console", () => {
  const owners = new Map([["A", new Set(["n1", "n2"])]]);
  expect(printed(["here", 1, 2n, owners, [], {}])).toBe('here 1 2n Map { "A": Set { "n1", "n2" } } [] {}');
  expect(printed([{ a: { b: { c: { d: 1 } } } }, null, undefined, new TypeError("no"), printed])).toBe(
    "{ a: { b: { c: … } } } null undefined TypeError: no [function printed]",
  );
});
