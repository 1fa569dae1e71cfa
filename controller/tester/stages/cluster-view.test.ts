import { expect, test } from "vitest";
import type { RaftReport } from "../../../device/node/raft-reports.ts";
import { ClusterView } from "./cluster-view.ts";

test("given wrong guesses of a node's role, vote and commit index, then progress is measured without them", () => {
  const view = new ClusterView();
  const reports: readonly (readonly [string, RaftReport])[] = [
    ["b", { type: "raft_service", step: "start", index: 0, guesses: true }],
    ["a", { type: "raft_role", role: "leader", term: 1 }],
    ["b", { type: "raft_role", role: "follower", term: 1 }],
    ["b", { type: "raft_role", role: "candidate", term: 1 }],
    ["b", { type: "raft_vote", term: 1, for: "b" }],
    ["b", { type: "raft_apply", index: 1, command: null }],
    ["b", { type: "raft_commit", index: 9 }],
    ["c", { type: "raft_role", role: "follower", term: 1 }],
  ];
  for (const [atUs, [node, report]] of reports.entries()) view.add({ kind: "report", atUs, node, report });
  expect([view.calmSinceUs(["a", "b"]), view.of("b").commitIndex]).toEqual([2, 1]);
  expect(view.mayRestartTimer("c", "b")).toBe(true);
});
