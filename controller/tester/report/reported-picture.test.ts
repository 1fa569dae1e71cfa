import { expect, test } from "vitest";
import { meshBench } from "../plan/node-bench.ts";
import { tryCase } from "../stages/in-process.ts";
import { reportedPicture } from "./reported-picture.ts";

test("the table shows a crashed node as down, but not those that the bench ends after a stall", () => {
  const failure = tryCase(
    ({ id, send }) => {
      send("bench", { type: "raft_role", role: id === "n0" ? "leader" : "follower", term: 1 });
      send("bench", { type: "raft_vote", term: 1, for: "n0" });
      send("bench", { type: "raft_log", from: 1, entries: [{ term: 1, command: null }] });
      return {};
    },
    { stage: "elect", seed: 1, nodeCount: 3, schedule: "crash:A,elect:B" },
  );
  if (failure?.violation == null) return expect.unreachable();
  const { result, violation } = failure;
  const ends = ["n1", "n2"].map((node) => ({ kind: "dies", atUs: violation.atUs, node }) as const);
  const raft = { result: { ...result, events: [...result.events, ...ends] }, violation, bench: meshBench(3) };
  expect(reportedPicture(raft, 80, (_, text) => text).slice(-3)).toEqual([
    "n0  [1]  0 committed, down in term 1",
    "n1  [1]  0 committed, follower in term 1",
    "n2  [1]  0 committed, follower in term 1",
  ]);
});
