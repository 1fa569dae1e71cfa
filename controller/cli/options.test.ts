import { expect, test } from "vitest";
import { leaseOption, minutesOption, seedOption } from "./options.ts";
import { numberFrom } from "./tester/options.ts";

test("a time is a number in the option's unit, or a duration", () => {
  expect(["1.5", "90 s", "1m30s"].map(minutesOption)).toEqual([1.5, 1.5, 1.5]);
  expect(leaseOption("“2 Minutes”")).toBe(120_000);
  expect(() => leaseOption("30")).toThrow("It must be a duration");
  expect(() => minutesOption("-5m")).toThrow("It must be a number above 0");
});

test("a dot that may separate thousands is refused with both readings", () => {
  expect(() => seedOption("1.000")).toThrow("Write 1000 or 1.");
  expect(() => leaseOption("1.500ms")).toThrow("Write 1500ms or 1.5ms.");
  expect(() => minutesOption("1.000")).toThrow("Write 1000m or 1m.");
  expect(() => numberFrom(0, 100_000, "/s")("2.500")).toThrow("Write 2500/s or 2.5/s.");
  expect([leaseOption("1.500s"), minutesOption("0.500")]).toEqual([1_500, 0.5]);
});

test("invisible characters are ignored, and a letter that looks like a digit is named", () => {
  expect(seedOption("7\u200b\u00a0")).toBe(7);
  expect(() => seedOption("1\u041e")).toThrow("(U+041E)");
});
