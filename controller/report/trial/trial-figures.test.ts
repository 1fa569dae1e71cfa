import { expect, test } from "vitest";
import type { TrialResult } from "../../workload/trial-result.ts";
import { trialCaveats } from "./trial-figures.ts";

/** A run of a real server with a request each second, of which the first three succeed. */
function caveatsWith(faultEndsAtSecond: number): readonly string[] {
  const calls = Array.from({ length: 12 }, (_, second) => {
    const invokedAtUs = 1e6 * (second + 1);
    return { node: "n0", invokedAtUs, completedAtUs: null, answer: null, outcome: second < 3 ? "ok" : "info" };
  });
  const faults = [{ kind: "cut", fromUs: 3.5e6, toUs: 1e6 * faultEndsAtSecond }];
  const run = { nodes: ["n0"], beganAtUs: 0, calls, faults, events: [], unsentRequests: 0, lagUs: 0, hasNetwork: true };
  return trialCaveats({ result: run as unknown as TrialResult, realTime: null, difference: null });
}

test("given a server that answers nothing from a fault on, then a caveat says so, unless the fault lasts", () => {
  expect(caveatsWith(5)).toEqual([expect.stringMatching(/^None of the 9 requests to n0 after 3.00 s succeeded/)]);
  expect(caveatsWith(13)).toEqual([]);
});
