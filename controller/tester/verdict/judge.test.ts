import { expect, test } from "vitest";
import type { Call } from "../../check/workloads/calls.ts";
import { echo } from "../plan/workloads/identity.ts";
import { Runaway } from "../programs/failures.ts";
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

const faults = [{ kind: "crash", text: "n0 is killed.", endText: "n0 starts again.", fromUs: 10_000, toUs: 50_000 }];

const sentAt = (...seconds: number[]) =>
  seconds.map((each) => ({ ...unanswered, invokedAtUs: each * 1_000_000, gaveUpAtUs: 10_000_000 }));

function judge(changes: Partial<RecordedRun>, workload = echo) {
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
  return judgeRun(result, { ...noFaults, workload, workloadSettings, availability: null });
}

test("given no answer to any request, then the run is invalid; if it was stopped early, it is undecided", () => {
  expect(judge({}).verdict).toBe("invalid");
  expect(judge({ interrupted: true }).verdict).toBe("unknown");
});

test("given stops at file operations and no answer, then the run is undecided, also if no fault was drawn", () => {
  expect(judge({ faults, calls: sentAt(1, 2, 3, 4, 5) }).verdict).toBe("invalid");
  expect(judge({ faults, calls: sentAt(1, 2, 3, 4, 5), hasFileStops: true }).verdict).toBe("unknown");
});

test("given a rare request that has only met a fault or its aftermath, then the run is undecided", () => {
  expect(judge({ faults, calls: sentAt(0.02, 1) }).verdict).toBe("unknown");
  expect(judge({ faults, calls: sentAt(0, 0.02) }).verdict).toBe("invalid");
});

test("a limit of the bench fails a built-in workload, but gives a user's service no verdict", () => {
  const failure = new Runaway("n0 uses 1100 MiB of memory.").toProgramFailure();
  expect(judge({ failure }).verdict).toBe("invalid");
  expect(judge({ failure }, { ...echo, isUserDefined: true }).verdict).toBe("unknown");
});

test("a port that is taken fails a node only if it has a network of its own", () => {
  const failure = { message: "n1 ended by itself.", lastErrors: ["listen EADDRINUSE: address already in use :::9100"] };
  expect(judge({ failure }).verdict).toBe("unknown");
  expect(judge({ failure, isVirtualTime: true }).verdict).toBe("invalid");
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
