import { expect, test } from "vitest";
import { rules } from "../../check/raft/rules.ts";
import { Transcript } from "../../tester/programs/process/transcript.ts";
import { diagnoseRun } from "./command-diagnosis.ts";

function shownRule(rule, hasThreads) {
  const failure = { problem: "", found: "", picture: [], story: [], again: null, rule };
  const result = { nodes: ["n0"], failure: null, hasThreads };
  return diagnoseRun(failure, result, new Transcript(), { path: ".", folder: "." }).rule;
}

test("given a program in Go, then a rule that asks for reports says that the library sends them", () => {
  expect(shownRule(rules.persist, true)).toMatch(/the whole log\. In Go, .* sends all reports/);
  expect(shownRule(rules.oneVote, true)).toBe(rules.oneVote);
  expect(shownRule(rules.persist, undefined)).toBe(rules.persist);
});
