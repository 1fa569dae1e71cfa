import * as fc from "fast-check";
import { expect, it } from "vitest";
import { formatDurationUs, isDuration, parseDurationUs } from "./duration.ts";

it.each([
  ["250us", 250],
  ["300ms", 300_000],
  ["5s", 5_000_000],
  ["1.5s", 1_500_000],
  ["0.1s", 100_000],
  ["2m", 120_000_000],
  ["1h", 3_600_000_000],
  ["-90s", -90_000_000],
  ["−2 min", -120_000_000],
  ["0", 0],
  ["5 s", 5_000_000],
  ["5\u00a0S ", 5_000_000],
  ["5sec", 5_000_000],
  ["2 Minutes", 120_000_000],
  ["1 hr", 3_600_000_000],
  ["20 milliseconds", 20_000],
  ["250 µs", 250],
  [".5s", 500_000],
  ["1,5 s", 1_500_000],
  ["1m30s", 90_000_000],
  ["1 h 2 min 3 s", 3_723_000_000],
])("%s is %i microseconds", (text, us) => {
  expect(parseDurationUs(text)).toBe(us);
});

it.each([
  "",
  "5",
  "s",
  "1e3s",
  "-5s",
  "1.s",
  "five seconds",
  "1,500ms",
  "1 500ms",
  "1m30",
  "5s 5s",
  "1s2m",
  "5 months",
])("%j is not a duration", (text) => {
  expect(isDuration(text)).toBe(false);
});

it("a formatted duration parses to the same duration", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: -100_000_000_000, max: 100_000_000_000 }), (us) => {
      expect(parseDurationUs(formatDurationUs(us))).toBe(us);
    }),
  );
  expect([90_000_000, 120_000_000, 1_500_000, 300_000, 7, 0].map(formatDurationUs)).toEqual([
    "90s",
    "2m",
    "1.5s",
    "300ms",
    "7us",
    "0s",
  ]);
});
