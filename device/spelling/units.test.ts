import { expect, test } from "vitest";
import { amountIn, type Unit } from "./units.ts";

test.each<[string, number, Unit]>([
  ["250", 250, "ms"],
  ["1,5 seconds", 1_500, "ms"],
  ["1m30s", 90, "s"],
  ["2 weeks", 14, "days"],
  ["1 GiB", 1_074, "MB"],
  ["0.07%", 700, "ppm"],
  ["120 per minute", 2, "/s"],
])("%s is %d %s", (text, amount, unit) => {
  expect(amountIn(text, unit)).toBe(amount);
});

test.each(["", "soon", "1,000", "5 MB", "30s1m"])("%j is not a time", (text) => {
  expect(amountIn(text, "ms")).toBeNaN();
});
