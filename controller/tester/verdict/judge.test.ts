import { expect, test } from "vitest";
import type { Call } from "../../check/workloads/calls.ts";
import { echo } from "../plan/workloads/identity.ts";
import type { RecordedRun } from "../run/result.ts";
import { noFaults } from "../run/run.fixture.ts";
import { judgeRun } from "./judge.ts";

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

function judge(changes: Partial<RecordedRun>) {
  const result: RecordedRun = {
    nodes: ["n0"],
    beganAtUs: 0,
    calls: [unanswered],
    unsentRequests: 0,
    events: [],
    faults: [],
    failure: null,
    interrupted: false,
    lagUs: 0,
    fingerprint: "",
    ...changes,
  };
  const workloadSettings = {
    promise: null,
    topology: "grid",
    consistencyModels: ["serializable"],
    keyCount: 1,
    writesPerKeyMax: 1,
    transactionLengthMax: 1,
  } as const;
  return judgeRun(result, { ...noFaults, workload: echo, workloadSettings, availability: null });
}

test("given no answer to any request, then the run is invalid; if it was stopped early, it is undecided", () => {
  expect(judge({}).verdict).toBe("invalid");
  expect(judge({ interrupted: true }).verdict).toBe("unknown");
});

test("given stops at file operations and no answer, then the run is undecided, also if no fault was drawn", () => {
  const faults = [{ kind: "crash", text: "n0 is killed.", endText: "n0 starts again.", fromUs: 0, toUs: 50_000 }];
  expect(judge({ faults }).verdict).toBe("invalid");
  expect(judge({ faults, hasFileStops: true }).verdict).toBe("unknown");
});

test("given a single node's snapshot of entries that it has not reported, then the verdict says where the check ended", () => {
  const events = [
    { kind: "starts", node: "n0", atUs: 0 },
    { kind: "report", node: "n0", atUs: 1, report: { type: "raft_role", role: "follower", term: 1 } },
    {
      kind: "report",
      node: "n0",
      atUs: 2,
      report: { type: "raft_log", from: 3, entries: [], snapshot: { index: 2, term: 1 } },
    },
  ];
  expect(judge({ events: events.slice(0, 2) }).promises[0].reason).not.toContain("only up to");
  expect(judge({ events }).promises[0].reason).toContain("checked only up to a snapshot");
});
