import * as fc from "fast-check";
import { expect, test } from "vitest";
import { isError } from "../resp/index.ts";
import { Glob } from "./glob.ts";

function compiled(pattern: string): Glob {
  const glob = Glob.compile(pattern);
  if (isError(glob)) throw new Error(glob.text);
  return glob;
}

test.each([
  ["h?l*o", "hallo", "hlo"],
  ["[c-a]\xff", "b\xff", "d\xff"],
  ["[^ab]", "\n", "b"],
  ["\\*[\\]]", "*]", "a]"],
  ["a[bc", "ac", "a[bc"],
  ["a\\", "a\\", "a"],
  ["", "", "a"],
])("%j matches %j, but not %j", (pattern, matching, other) => {
  expect([matching, other].map((name) => compiled(pattern).matches(name))).toEqual([true, false]);
});

test("a pattern of several words of bits matches what its regular expression does", async () => {
  const element = fc.constantFrom<readonly [string, string]>(["a", "a"], ["b", "b"], ["?", "b"], ["[ab]", "a"]);
  const elements = fc.array(element, { minLength: 1, maxLength: 100, size: "max" });
  const property = fc.property(elements, fc.nat(100), fc.nat(100), fc.nat(2), (parts, starAt, extraAt, extra) => {
    const pattern = parts.map(([part]) => part).toSpliced(starAt, 0, "*");
    const name = parts.map(([, byte]) => byte).toSpliced(extraAt, 0, "a".repeat(extra));
    const expression = new RegExp(`^${pattern.join("").replaceAll("?", ".").replace("*", ".*")}$`);
    expect(compiled(pattern.join("")).matches(name.join(""))).toBe(expression.test(name.join("")));
  });
  await fc.assert(property);
});

test("a pattern with many stars takes a few steps for a long name that almost matches", () => {
  const steps = [...compiled(`${"a*".repeat(500)}b`).filter(["a".repeat(20_000)])];
  expect(steps).toHaveLength(6);
});

test("a pattern above the limit is refused", () => {
  expect(() => compiled("?".repeat(4_097))).toThrow("ERR the pattern has 4097 bytes, but at most 4096 are allowed");
});
