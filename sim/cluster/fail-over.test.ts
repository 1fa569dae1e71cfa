import { describe, expect, inject, it } from "vitest";
import { failOverScenarios, measureFailOvers } from "./fail-over.fixture.ts";

/** Limits for the 95th percentile of the fail-over time, in milliseconds. */
const p95Ms: Readonly<Record<string, number>> = {
  "3 boards, leader cut off": 360,
  "3 boards, leader cut off, 20 % loss": 1_300,
  "5 boards with slow disks, leader cut off": 6_000,
  "5 boards, a disk hangs, then leader cut off": 600,
  "5 boards, leader cut off, then a disk hangs": 600,
  "3 boards, a disk hangs, leader away for 2 s": 400,
};

const seeds = inject("isThorough") ? 25 : 8;

describe("given a leader that is lost", () => {
  it.each(failOverScenarios.filter(({ name }) => name in p95Ms))(
    "with $name: another board leads in time",
    (scenario) => {
      expect(measureFailOvers(scenario, seeds).p95).toBeLessThan(p95Ms[scenario.name] ?? 0);
    },
  );
});
