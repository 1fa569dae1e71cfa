import { expect, test } from "vitest";
import type { StageName } from "../../../tester/plan/stage-names.ts";
import { tryCase } from "../../../tester/stages/in-process.ts";
import { findLab } from "../../lab-folders.ts";
import { bundleOfLab } from "../../script/bundle.ts";
import { loadLearner } from "../../script/learner.ts";
import { programOf } from "./checks.ts";

type Edit = readonly [right: string, wrong: string];

const cause = "a candidate does not yield to the leader of its term";
const yielding = 'if (role === "candidate") become("follower", currentTerm);';
const keepsRole: Edit = [yielding, ""];
const refusesLeader: Edit = ["request.term === currentTerm;", 'request.term === currentTerm && role !== "candidate";'];
const refusesEntries: Edit = ["const result = isFromLeader", 'const result = isFromLeader && role === "follower"'];
const staysCandidate: Edit = ['become("follower", term);', 'become(role === "candidate" ? role : "follower", term);'];
/** Most terms then have two candidates. */
const oftenTies: Edit = ["* (1 + node.random())", "+ 50 * Math.floor(1.5 * node.random())"];

/** Runs one schedule on the model answer of lab 19, with mistakes. */
async function violationOf(edits: readonly Edit[], stage: StageName, schedule: string, nodeCount = 3) {
  const answer = await bundleOfLab(findLab("19"), "answer/raft.ts");
  if ("problem" in answer) throw new Error(answer.problem);
  let { code } = answer;
  for (const [right, wrong] of edits) {
    expect(code).toContain(right);
    code = code.replace(right, wrong);
  }
  return tryCase(programOf(loadLearner({ ...answer, code })), { stage, seed: 1, nodeCount, schedule })?.violation;
}

test("given a candidate that restarts its timer but keeps its role, then the failure names it, with its reports", async () => {
  const violation = await violationOf([keepsRole], "elect", "rivals");
  const [candidate, leader] = violation?.reports ?? [];
  expect(violation).toMatchObject({ property: "a leader stays", cause, stuck: [candidate?.node] });
  expect([candidate?.report, leader?.report]).toMatchObject([{ role: "candidate" }, { role: "leader" }]);
  expect(violation?.problem).toMatch(
    new RegExp(
      `^A candidate does not yield.*${candidate?.node} stayed a candidate after ${leader?.node} had won.*"append_entries"`,
    ),
  );
  expect(violation?.rule).toMatch(/^Candidates: become a follower/);
});

test.each([
  ["all nodes catch up", "rivals"],
  ["clients are answered", "cut:A,rivals,agree"],
])("given a candidate that also refuses entries, then it is the cause if %s is broken", async (property, schedule) => {
  const violation = await violationOf([keepsRole, staysCandidate, refusesEntries, oftenTies], "replicate", schedule);
  expect(violation).toMatchObject({ property, cause, rule: expect.stringContaining("nextIndex") });
});

test("given a candidate with an old log that deposes each leader, then the failure names its elections", async () => {
  const violation = await violationOf([refusesLeader, staysCandidate], "elect", "cut:B,write:A,wait");
  expect(violation).toMatchObject({ property: "a leader stays", cause });
  expect(violation?.problem).toMatch(/began the next election\..* Candidates deposed \d+ of the last \d+ leaders/);
});

test("given a candidate that ignores one leader and wins the next election, then no failure is made of it", async () => {
  expect(await violationOf([refusesLeader], "elect", "rivals")).toBeUndefined();
});

test.each<[string, Edit]>([
  ["rare heartbeats", ["heartbeatMs = 100", "heartbeatMs = 700"]],
  ["a single heartbeat", ["timer = node.after(heartbeatMs, replicate);", ""]],
  ["a leader that only refuses votes", ["sendEntries(id, follower);", "{}"]],
  ["followers that keep their timers", [`${yielding}\n      resetElectionTimer();`, yielding]],
])("given %s and many rivals, then no candidate is blamed", async (_what, mistake) => {
  const violation = await violationOf([mistake, oftenTies], "elect", "rivals");
  expect(violation?.property).toBe("a leader stays");
  expect(violation?.cause).toBeUndefined();
});

test("given two nodes that depose each other for ever, then the run ends", async () => {
  const violation = await violationOf([["heartbeatMs = 100", "heartbeatMs = 700"]], "elect", "cut:A,calm");
  expect(violation?.property).toBe("a leader stays");
});
