import { describe, expect, test } from "vitest";
import type { Body } from "../../../device/node/message.ts";
import type { Call } from "../../check/workloads/calls.ts";
import type { WorkloadName } from "../../experiment/programs/workload-names.ts";
import type { MachineStall } from "../../experiment/run-result.ts";
import { workloads } from "../plan/workloads/index.ts";
import type { RecordedRun } from "../run/result.ts";
import { noFaults } from "../run/run.fixture.ts";
import { judgeRun } from "./judge.ts";

const second = 1_000_000;
const finalAt = 30;

/** A request at a time in seconds. Without an answer, its client gives up after five. */
function call(at: number, request: Body, fields: Body | null): Call {
  const invokedAtUs = at * second;
  const common = { client: `c${at}`, node: "n0", request, invokedAtUs, isFinal: at === finalAt };
  if (fields === null)
    return { ...common, answer: null, outcome: "info", completedAtUs: null, gaveUpAtUs: invokedAtUs + 5 * second };
  return {
    ...common,
    answer: { type: `${request.type}_ok`, ...fields },
    outcome: "ok",
    completedAtUs: invokedAtUs + 1,
  };
}

function stall(from: number, to: number, lost = to - from): MachineStall {
  return { fromUs: from * second, toUs: to * second, lostUs: lost * second };
}

function verdictOn(name: WorkloadName, given: Partial<RecordedRun>, ...stalls: MachineStall[]): string {
  const empty = { calls: [], unsentRequests: 0, events: [], faults: [], failure: null, fingerprint: "" };
  const result = { nodes: ["n0"], beganAtUs: 0, interrupted: false, lagUs: 0, ...empty, ...given, stalls };
  const sizes = { keyCount: 1, writesPerKeyMax: 1, transactionLengthMax: 1 };
  const workloadSettings = { promise: null, topology: "grid", consistencyModels: [], ...sizes } as const;
  return judgeRun(result, { ...noFaults, workload: workloads[name], workloadSettings, availability: null }).verdict;
}

const echo = (at: number, answer: string | null) =>
  call(at, { type: "echo", echo: "a" }, answer === null ? null : { echo: answer });
const [add, read] = [{ type: "add", element: 1, delta: 1 }, { type: "read" }];
const endingWith = (final: Body | null, first: Body) => ({
  calls: [call(1, read, first), call(2, add, {}), call(finalAt, read, final)],
});
const noLeader = {
  property: "a leader is elected",
  atUs: 20 * second,
  nodes: [],
  reports: [],
  problem: "None.",
  rule: "",
} as const;
const stageCase = { stage: "elect", seed: 1, nodeCount: 1, schedule: "none" } as const;
const failure = { message: "Too many messages.", lastErrors: [] };

describe("what did not happen in time is undecided after a stall, but invalid if the stall was elsewhere", () => {
  test.each<[string, WorkloadName, Partial<RecordedRun>, MachineStall]>([
    ["a request times out", "echo", { calls: [echo(1, "a"), echo(2, null)] }, stall(3, 4)],
    ["no request is answered", "unique-ids", { calls: [call(1, { type: "generate" }, null)] }, stall(1, 6)],
    ["a final read times out", "g-set", endingWith(null, { value: [] }), stall(31, 32)],
    ["an element is missing in the end", "g-set", endingWith({ value: [] }, { value: [] }), stall(22, 29)],
    ["a sum is too small in the end", "g-counter", endingWith({ value: 0 }, { value: 0 }), stall(22, 29)],
    ["no leader is elected", "lin-kv", { stage: { stageCase, moments: [], stall: noLeader } }, stall(0, 9)],
    [
      "messages pile up",
      "echo",
      { failure, isFlooded: true, events: [{ kind: "starts", node: "n0", atUs: 5 * second }] },
      stall(4, 5),
    ],
  ])("%s", (_what, name, result, during) => {
    expect(verdictOn(name, result, during)).toBe("unknown");
    expect(verdictOn(name, result, stall(10, 11))).toBe("invalid");
    expect(verdictOn(name, result)).toBe("invalid");
  });
});

test.each<[string, WorkloadName, Partial<RecordedRun>]>([
  ["a wrong echo beside a timeout", "echo", { calls: [echo(1, "b"), echo(2, null)] }],
  ["an invented element in the end", "g-set", endingWith({ value: [1, 2] }, { value: [] })],
  ["an addition that is counted twice", "g-counter", endingWith({ value: 2 }, { value: 0 })],
  ["an error of the program", "echo", { failure }],
])("%s is invalid although the machine stalled all the time", (_what, name, result) => {
  expect(verdictOn(name, result, stall(0, 40))).toBe("invalid");
});

test("a stall that the run's clock has skipped leaves the nodes their quiet time, but a steady loss does not", () => {
  const lost = endingWith({ value: [] }, { value: [] });
  expect(verdictOn("g-set", lost, stall(25, 25, 7))).toBe("invalid");
  expect(verdictOn("g-set", lost, ...[21, 23, 25, 27].map((at) => stall(at, at, 0.1)))).toBe("invalid");
  expect(verdictOn("g-set", lost, ...[21, 23, 25, 27].map((at) => stall(at, at, 1)))).toBe("unknown");
});

test("a single short stall explains no timeout", () => {
  expect(verdictOn("echo", { calls: [echo(1, "a"), echo(2, null)] }, stall(3, 3.1))).toBe("invalid");
});
