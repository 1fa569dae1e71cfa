import { describe, expect, test } from "vitest";
import { situations } from "../../../sim/checks/situations.ts";
import { allMutants } from "../../../sim/mutants.ts";
import { runAdriftSync } from "../../base/adrift-process.fixture.ts";
import { faultKinds } from "./random-fault.ts";

/** Runs `adrift fuzz --json` and parses its output, whatever its exit status. */
function fuzz(...options: readonly string[]): unknown {
  const { stdout, stderr } = runAdriftSync(["fuzz", "--json", ...options]);
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout);
}

describe("a campaign", () => {
  test("given 300 seeds, then no run fails, every rare situation is reached and every mutant is caught", () => {
    const report = fuzz("--seeds", "300") as Readonly<Record<"faults" | "situations", object>>;
    expect(report).toMatchObject({ seeds: 300, failed: 0, failures: [] });
    expect(Object.keys(report.faults).toSorted()).toEqual([...faultKinds].toSorted());
    expect(Object.keys(report.situations).toSorted()).toEqual([...situations].toSorted());
    expect(report).toMatchObject({ strength: { mutants: allMutants.length, missed: [], seeds: 300 } });
  });
});
