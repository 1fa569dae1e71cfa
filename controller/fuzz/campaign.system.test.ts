import { execFileSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { situations } from "../../sim/checks/situations.ts";
import { mutants } from "../../sim/mutants.ts";
import { builtCommand } from "../base/command.fixture.ts";
import { faultKinds } from "./random-fault.ts";

const adrift = await builtCommand();

/** Runs `adrift fuzz --json` and parses its output, whatever its exit status. */
function fuzz(...options: readonly string[]): unknown {
  try {
    return JSON.parse(execFileSync(process.execPath, [adrift, "fuzz", "--json", ...options], { encoding: "utf8" }));
  } catch (error) {
    if (error instanceof Error && "stdout" in error) return JSON.parse(String(error.stdout));
    throw error;
  }
}

describe("a campaign", () => {
  test("given 300 seeds, then no run fails, every rare situation is reached and every mutant is caught", () => {
    const report = fuzz("--seeds", "300") as Readonly<Record<"faults" | "situations", object>>;
    expect(report).toMatchObject({ seeds: 300, failed: 0, failures: [] });
    expect(Object.keys(report.faults).toSorted()).toEqual([...faultKinds].toSorted());
    expect(Object.keys(report.situations).toSorted()).toEqual([...situations].toSorted());
    expect(report).toMatchObject({ strength: { mutants: mutants.length, missed: [], seeds: 300 } });
  });
});
