import { expect, test } from "vitest";
import type { RaftReport, RaftRole } from "../../../device/node/raft-reports.ts";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import { slackOf } from "./boots.ts";
import { checkReports } from "./check-reports.ts";

const nodes = ["a", "b", "c"];
const write = (value: number) => ({ body: { type: "write", key: 1, value } });
const applies = (index: number, value: number): RaftReport => ({ type: "raft_apply", index, command: write(value) });
const installs = (index: number): RaftReport => ({ type: "raft_service", step: "install", index });
const is = (role: RaftRole, term: number): RaftReport => ({ type: "raft_role", role, term });

function violationOf(reports: readonly (readonly [string, RaftReport])[], { guesses = true } = {}) {
  const start = { type: "raft_service", step: "start", index: 0, guesses } as const;
  const events: NodeEvent[] = [
    ...nodes.map((node) => ({ kind: "starts", atUs: 0, node }) as const),
    ...[...nodes.map((node) => [node, start] as const), ...reports, ["c", installs(0)] as const].map(
      ([node, report], at) => ({ kind: "report", atUs: at * 100_000, node, report }) as const,
    ),
  ];
  return checkReports({ nodes, events, calls: null, slack: slackOf(true), allowsCounting: false })?.violation ?? null;
}

const inOrder = "entries are applied in order, once each";

test.each([
  ["in order", [applies(1, 7), applies(2, 8)], undefined],
  ["after a snapshot", [installs(5), applies(6, 8)], undefined],
  ["again after an older snapshot", [installs(1), applies(2, 8), installs(1), applies(2, 8)], undefined],
  ["with a gap", [applies(2, 8)], inOrder],
  ["twice", [applies(1, 7), applies(1, 7)], inOrder],
  ["from before its snapshot", [installs(5), applies(1, 7)], inOrder],
  ["that differ from another node's", [applies(1, 9)], "state machine safety"],
])("given a node that applies entries %s, then the broken property is the expected one", (_, reports, property) => {
  const all = [["a", applies(1, 7)] as const, ...reports.map((report) => ["b", report] as const)];
  expect(violationOf(all)?.property).toBe(property);
});

test("given two leaders of a term, then that is a violation without any field", () => {
  const leaders = ["a", "b"].map((node) => [node, is("leader", 2)] as const);
  expect(violationOf(leaders)?.problem).toBe("a and b both lead term 2.");
});

test("given fields that show two votes in a term, then they decide only if they are confirmed", () => {
  const votes = ["b", "c"].map((candidate) => ["a", { type: "raft_vote", term: 1, for: candidate }] as const);
  const reports = [["a", is("follower", 1)] as const, ...votes];
  expect(violationOf(reports)).toBeNull();
  expect(violationOf(reports, { guesses: false })?.property).toBe("one vote in a term");
});
