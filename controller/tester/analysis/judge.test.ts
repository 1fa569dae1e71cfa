import { expect, test } from "vitest";
import type { Call } from "../../check/workloads/calls.ts";
import { noFaults } from "../test-run.fixture.ts";
import { echo } from "../workload/identity.ts";
import type { TestResult } from "../workload/test-result.ts";
import { judgeTestRun } from "./judge.ts";

const unanswered: Call = {
  client: "c1",
  node: "n0",
  request: { type: "echo", echo: "hello" },
  answer: null,
  outcome: "info",
  invokedAtUs: 0,
  completedAtUs: null,
  isFinal: false,
};

function verdictOn(interrupted: boolean): string {
  const result: TestResult = {
    nodes: ["n0"],
    beganAtUs: 0,
    calls: [unanswered],
    unsentRequests: 0,
    events: [],
    faults: [],
    failure: null,
    interrupted,
    lagUs: 0,
    fingerprint: "",
  };
  const workloadSettings = {
    promise: null,
    topology: "grid",
    consistencyModels: ["serializable"],
    keyCount: 1,
    writesPerKeyMax: 1,
    transactionLengthMax: 1,
  } as const;
  return judgeTestRun(result, { ...noFaults, workload: echo, workloadSettings, availability: null }).verdict;
}

test("given no answer to any request, then the test run is invalid; if it was stopped early, it is undecided", () => {
  expect(verdictOn(false)).toBe("invalid");
  expect(verdictOn(true)).toBe("unknown");
});
