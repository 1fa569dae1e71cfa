import { expect, test } from "vitest";
import { typedNumber, typedValue } from "./typed.ts";

test("a number that would lose what may be its thousands is refused, and other decimals are kept", () => {
  expect(() => typedNumber("1.000")).toThrow("Write 1000 or 1.");
  expect(() => typedValue("2.500", false)).toThrow("Write 2500 or 2.5. For a string, add --text.");
  expect([typedNumber("4.625"), typedValue("4.625", false), typedValue("2.500", true)]).toEqual([
    4.625,
    4.625,
    "2.500",
  ]);
});
