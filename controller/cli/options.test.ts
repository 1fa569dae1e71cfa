import { expect, test } from "vitest";
import { leaseOption, minutesOption, seedOption } from "./options.ts";

test("a time is a number in the option's unit, or a duration", () => {
  expect(["1.5", "90 s", "1m30s"].map(minutesOption)).toEqual([1.5, 1.5, 1.5]);
  expect(leaseOption("“2 Minutes”")).toBe(120_000);
  expect(() => leaseOption("30")).toThrow("It must be a duration");
  expect(() => minutesOption("-5m")).toThrow("It must be a number above 0");
});

test("invisible characters are ignored, and a letter that looks like a digit is named", () => {
  expect(seedOption("7\u200b\u00a0")).toBe(7);
  expect(() => seedOption("1\u041e")).toThrow("(U+041E)");
});
