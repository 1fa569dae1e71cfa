import { expect, test } from "vitest";
import { findLab } from "../lab-folders.ts";
import { flawed } from "./finding.ts";
import { failureAt } from "./findings.fixture.ts";
import { readInstructions } from "./read-instructions.ts";
import { ticksOf } from "./ticks.ts";

const [raft, paxos, completed] = [
  readInstructions(findLab("19")),
  readInstructions(findLab("21")),
  readInstructions(findLab("23")),
];
const noAnswer = 'Broken: "clients are answered". But no write succeeded. At last, n2 gave no answer.';

test("given a check that passes, then its steps hold whatever their own checks find", () => {
  const ticks = ticksOf(raft, failureAt(raft, "raft-replicate", "raft-campaign"));
  expect(ticks.holding.slice(0, 6)).toEqual([true, true, true, true, true, false]);
  expect(raft[ticks.current]?.tick).toBe("raft-append");
});

test("given the model's harmless failure before a step, then only that step is unwritten", () => {
  const failure = failureAt(raft, "raft-replicate", "raft-store-entries", noAnswer);
  const ticks = ticksOf(raft, { ...failure, facts: { property: "clients are answered" } });
  expect(ticks).toMatchObject({ current: 7, isRunDescribed: true, isOnlyUnwritten: true });
});

test.each([
  [{ property: "a leader stays" }, true],
  [{ isMissingHandler: true }, true],
  [{ stuck: ["n1"] }, true],
  [{ property: "log matching" }, false],
  [{}, false],
])("given the facts %j, then the failure is harmless: %s", (facts, isHarmless) => {
  const failure = { ...failureAt(raft, "raft-replicate", "raft-store-entries", noAnswer), facts };
  expect(ticksOf(raft, failure).isOnlyUnwritten).toBe(isHarmless);
});

test("given the same failure although a later step holds, then it is a bug", () => {
  const failure = failureAt(raft, "raft-replicate", "raft-store-entries", noAnswer, { "raft-compare-logs": null });
  expect(ticksOf(raft, { ...failure, facts: { property: "clients are answered" } })).toMatchObject({
    current: 7,
    isRunDescribed: false,
    isOnlyUnwritten: false,
  });
});

test.each([
  [raft, "raft-replicate", "raft-compare-logs", 'Broken: "votes are for logs that are up to date".'],
  [raft, "raft-restart", "raft-load", 'Broken: "the term survives a crash".'],
  [paxos, "paxos-one-value", "paxos-accept", 'n3 decides "C", but n1 has decided "A".'],
  [completed, "raft-retry", "raft-send-snapshot", 'Broken: "log matching".'],
] as const)(
  "given a safety rule that the model breaks too (%#), then it is a bug",
  (instructions, check, open, problem) => {
    const ticks = ticksOf(instructions, failureAt(instructions, check, open, problem));
    expect(instructions[ticks.current]?.tick).toBe(open);
    expect(ticks).toMatchObject({ isRunDescribed: true, isOnlyUnwritten: false });
  },
);

test("given the model's problem with another cause, then the run is not the one to look for", () => {
  const finding = flawed("after a restart, a proposer uses the same ballot again");
  const problem = 'n3 decides "B", but n1 has decided "C".';
  const failure = failureAt(paxos, "paxos-restarts", "paxos-restart", problem, { "paxos-restart": finding });
  expect(ticksOf(paxos, failure)).toMatchObject({ finding, isRunDescribed: false });
});

test("given a failing stage whose steps all hold, then the next stage does not begin", () => {
  const ticks = ticksOf(raft, failureAt(raft, "raft-elect", "raft-append"));
  expect(ticks).toMatchObject({ current: 4, finding: null });
});

test("given a finding in a later stage that does not fit the run, then the failing stage stays", () => {
  const failure = failureAt(raft, "raft-elect", "raft-terms-before-lengths", 'Broken: "a leader is elected".');
  expect(ticksOf(raft, failure)).toMatchObject({ current: 4, finding: null });
});

test("given a failing check with one step, then that step has no tick", () => {
  const ticks = ticksOf(paxos, failureAt(paxos, "paxos-repeats", "paxos-restart"));
  expect([ticks.current, ticks.holding[5]]).toEqual([5, false]);
});
