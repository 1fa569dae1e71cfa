import { expect, test } from "vitest";
import { reportedStoryOf } from "./reported-story.ts";

test("a single node that reports its role before its vote wins with that vote", () => {
  const events = [
    { kind: "starts", node: "n0", atUs: 0 },
    { kind: "report", node: "n0", atUs: 1, report: { type: "raft_role", role: "leader", term: 1 } },
    { kind: "report", node: "n0", atUs: 1, report: { type: "raft_vote", term: 1, for: "n0" } },
  ];
  const [line] = reportedStoryOf({ nodes: ["n0"], events, faults: [], violation: null }, 2);
  expect(line.text).toBe("n0 gets 1 of 1 votes and becomes the leader, in term 1.");
});
