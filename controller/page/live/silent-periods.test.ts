import { expect, test } from "vitest";
import { SilentPeriods } from "./silent-periods.ts";

test("given a board that is silent, then its state is unknown until it reports again", () => {
  const silentPeriods = new SilentPeriods();
  const leads = { fromUs: 0, toUs: null, state: "leader", term: 1, isCutOff: false } as const;
  silentPeriods.saw("pi-1", 1_000_000);
  expect(silentPeriods.apply("pi-1", [leads], 3_000_000)).toEqual([leads]);
  expect(silentPeriods.apply("pi-1", [leads], 5_000_000).map(({ state, fromUs }) => [state, fromUs])).toEqual([
    ["leader", 0],
    ["unobserved", 1_000_000],
  ]);
  silentPeriods.saw("pi-1", 6_000_000);
  expect(silentPeriods.apply("pi-1", [leads], 20_000_000).map(({ state, fromUs }) => [state, fromUs])).toEqual([
    ["leader", 0],
    ["unobserved", 1_000_000],
    ["unobserved", 6_000_000],
  ]);
});
