import { expect, test } from "vitest";
import { periodAround, periodBetween } from "./period.ts";

const present = { nowUs: 5_000_000, spanUs: 3_000_000 };

test("given events that are hard to see, then a shorter period shows them with room for notes", () => {
  const { nowUs, spanUs } = periodAround(4_000_000, 4_010_000, present);
  expect(spanUs).toBeLessThan(20_000);
  expect(nowUs).toBeGreaterThan(4_010_000);
  expect(nowUs - spanUs).toBeLessThan(4_000_000);
});

test("given events that are easy to see, then the period stays", () => {
  expect(periodAround(2_500_000, 4_000_000, present)).toBe(present);
});

test("on the way to another period, one moment stays in its place", () => {
  const to = { nowUs: 4_010_000, spanUs: 20_000 };
  expect(periodBetween(present, to, 0)).toEqual(present);
  expect(periodBetween(present, to, 1).nowUs).toBeCloseTo(to.nowUs);
  const placeOf = (atUs: number, { nowUs, spanUs }: typeof to): number => (nowUs - atUs) / spanUs;
  // From 5 s and 3 s long to 4.01 s and 0.02 s long, the fixed moment is where both have the same place.
  const fixedUs = (to.nowUs * present.spanUs - present.nowUs * to.spanUs) / (present.spanUs - to.spanUs);
  for (const part of [0.2, 0.5, 0.9]) {
    expect(placeOf(fixedUs, periodBetween(present, to, part))).toBeCloseTo(placeOf(fixedUs, present));
  }
});
