import { expect, test } from "vitest";
import { grade, type LabFailure } from "../../grade.ts";
import { hintsFor } from "../../hint.ts";
import { findLab } from "../../lab-folders.ts";
import { readProgram } from "../../lab-programs.ts";
import { traceOf } from "../../scenes/tracing.ts";
import type { Bundle } from "../../script/learner.ts";
import { translate } from "../../script/translate.ts";
import { failureIn } from "../../session.ts";
import { readInstructions } from "../../steps/read-instructions.ts";
import { ticksOf } from "../../steps/ticks.ts";
import { allChecks, type CheckName } from "../checks.ts";
import { checkSteps } from "../step-checks.ts";

const lab = findLab("19");
const answer = readProgram(lab, "answer/raft.ts");
const silentLeader = answer.replace('become("leader", currentTerm);', 'role = "leader";');

test.each([
  ["elect", 'become("leader", currentTerm);', 'role = "leader";', 'sets `role` to "leader"'],
  [
    "elect",
    'become("candidate", currentTerm + 1);',
    'role = "candidate"; currentTerm++;',
    'sets `role` to "candidate"',
  ],
  ["elect", 'become("follower", currentTerm);', 'role = "follower";', 'sets `role` to "follower"'],
  ["elect", 'become("follower", term);', "currentTerm = term;", "sets `currentTerm` to 1"],
  ["elect", "voteFor(src);", "votedFor = src;", "sets `votedFor` to"],
  [
    "replicate",
    /writeLog\(log.length.*?\]\);/s,
    "log.push({ term: currentTerm, command: { src, body } });",
    "changes `log`",
  ],
  ["replicate", /writeLog\(prevLogIndex.*/, "log.splice(prevLogIndex, Infinity, ...entries);", "changes `log`"],
  ["replicate", /commit\(Math.min.*/, "commitIndex = leaderCommit;", "sets `commitIndex` to 1"],
] as const)("given %s with %s replaced by %s, then the failure names that line", (stage, line, slip, deed) => {
  const source = answer.replace(line, slip);
  const failure = failureOf(source, `raft-${stage}`);
  expect(failure.problem).toContain(deed);
  expect(failure.place).toBe(placeOf(source, slip));
  expect(hintsFor(lab, failure, source)[0]?.name).toBe("unreported-change");
});

test("given a log that is loaded and not reported, then the advice is about the start", () => {
  const failure = failureOf(answer.replace('report({ type: "raft_log", from: 1, entries: log });', ""), "raft-restart");
  expect(failure.problem).toMatch(/changes `log`, but does not report that/);
  expect(failure.rule).toMatch(/before the reports at the start/);
});

test.each([
  ["an object", 'const state = { role: "follower" };'],
  ["an instance", 'class State { role = "follower"; } const state = new State();'],
])("given a role in %s, then its change is found too", (_name, declaration) => {
  const source = silentLeader
    .replaceAll(/\brole(?= [!=]?=)/g, "state.role")
    .replace('let role: Role = "follower";', declaration)
    .replaceAll('"raft_role", role,', '"raft_role", role: state.role,');
  expect(failureOf(source, "raft-elect").place).toBe(placeOf(source, 'state.role = "leader";'));
});

test("given an unreported leader, then its run ends at that change, and its step names the report", () => {
  const failure = failureOf(silentLeader, "raft-elect");
  const last = traceOf(allChecks["raft-elect"], bundleOf(silentLeader), failure)?.steps.at(-1);
  expect(last).toMatchObject({ place: failure.place, turn: { node: failure.problem.slice(0, 2) } });
  expect(last?.turn?.ran).toContain(failure.place);
  expect(JSON.stringify(last?.panels)).not.toContain("stuck");

  const instructions = readInstructions(lab);
  const findings = checkSteps(bundleOf(silentLeader), ["raft-campaign", "raft-vote", "raft-count-votes"]);
  expect(ticksOf(instructions, { ...failure, findings })).toMatchObject({
    current: 2,
    finding: { text: "a change of role is not reported" },
    isOnlyUnwritten: false,
  });
});

test("given an unreported leader under another name, then the failure claims only what is reported, and marks the winner", () => {
  const source = silentLeader
    .replaceAll('"raft_role", role,', '"raft_role", "role": role,')
    .replaceAll(/(?<!")\brole\b/g, "mode");
  const failure = failureOf(source, "raft-elect");
  const [, winner] =
    /none of them reported that it leads, although a majority voted for (n\d)/.exec(failure.problem) ?? [];
  const steps = traceOf(allChecks["raft-elect"], bundleOf(source), failure)?.steps ?? [];
  const stuck = steps.flatMap(({ panels }) => panels.filter(({ role }) => role?.look === "wrong"));
  expect(stuck.map(({ name }) => name)).toEqual([winner]);
  expect(hintsFor(lab, failure, source).map(({ name }) => name)).toEqual(["ignores-its-majority", "1", "2", "3"]);
});

test.each([
  ["a commit that is reported by a timer", /report\(\{ type: "raft_commit".*/, "node.after(1, () => { $& });"],
  [
    "a role of a pre-vote",
    'become("candidate", currentTerm + 1);',
    'role = "candidate"; if (node.random() < 0.5) return resetElectionTimer(); $&',
  ],
])("given %s and another bug, then the failure is that bug", (_name, line, replacement) => {
  const source = readProgram(lab, "wrong/does-not-back-off.patch").replace(line, replacement);
  expect(failureOf(source, "raft-replicate").problem).toMatch(/^Broken: /);
});

test.each([
  [
    "is not reported",
    /report\(\{\s+type: "raft_snapshot",\s+index: next.*?\}\);/s,
    "",
    /changes `log`, but does not report/,
  ],
  ["has a wrong term", "term: termAt(index),", "term: currentTerm + 1,", /"a snapshot ends with an entry of the log"/],
])("given a snapshot that %s, then the failure says so", (_name, line, slip, problem) => {
  const source = readProgram(findLab("23"), "answer/raft.ts").replace(line, slip);
  expect(failureOf(source, "raft-catch-up").problem).toMatch(problem);
});

function bundleOf(source: string): Bundle {
  const bundle = translate(lab.file, source);
  return "code" in bundle ? bundle : expect.unreachable(bundle.problem);
}

function failureOf(source: string, check: CheckName): LabFailure {
  return failureIn(grade(allChecks, bundleOf(source), [check], null)) ?? expect.unreachable();
}

function placeOf(source: string, text: string): string {
  return `raft.ts:${source.split("\n").findLastIndex((line) => line.includes(text)) + 1}`;
}
