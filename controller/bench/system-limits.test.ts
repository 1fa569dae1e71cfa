import { expect, test } from "vitest";
import { systemProblems } from "./system-limits.ts";

test("given a system that cannot pause processes, then only a pause on a local bench is refused", () => {
  const system = { whyNoPause: "It has no signal." };
  expect(systemProblems({ kind: "pause" }, "local", system)).toEqual([
    'A local bench does not support the fault "pause" on this machine: It has no signal.',
  ]);
  expect(systemProblems({ kind: "pause" }, "simulated", system)).toEqual([]);
  expect(systemProblems({ kind: "crash" }, "local", system)).toEqual([]);
  expect(systemProblems({ kind: "pause" }, "local", { whyNoPause: null })).toEqual([]);
});
