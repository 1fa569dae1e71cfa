import { expect, test } from "vitest";
import { withDecisiveDelay } from "./delays.ts";
import { Pace } from "./pace.ts";

const delays = Array.from({ length: 100 }, (_, at) => ({
  node: "n0",
  place: `raft.go:${at}`,
  before: "lock",
  fromUs: 1_000 * at,
  toUs: 1_000 * at + 500,
}));

function runOf(stageCase, fails, begun = delays) {
  const violation = fails ? { property: "log matching", atUs: 90_000 } : null;
  const own = begun.filter(({ fromUs }) => fromUs <= (stageCase.lastDelayUs ?? Infinity));
  const change = { kind: "report", node: "n0", atUs: 20_200, report: { type: "raft_role" } };
  const judged = { verdict: fails ? "invalid" : "valid", violation, promises: [] };
  const story = { messages: [], steps: [], advice: "The rule." };
  return { stageCase, result: { delays: own, events: [change] }, judged, story };
}

function explained(run) {
  const searching = withDecisiveDelay(runOf({}, true), () => true);
  let next = searching.next();
  while (!next.done) next = searching.next(run(next.value));
  return next.value.story;
}

test.each([0, 7, 20])("given a failure that needs delay %i, then the report names that one", (needed) => {
  const story = explained((each) => runOf(each, each.lastDelayUs >= 1_000 * needed));
  expect(story.delays).toEqual([delays[needed]]);
  expect(story.advice).toContain(`The rule. The failure needs the delay at raft.go:${needed}:`);
  expect(story.steps[0].text).toBe(`A goroutine of n0 is delayed for 1 ms before the lock at raft.go:${needed}.`);
});

test.each([37, 90])("given one that needs delay %i, then it also suspects an earlier one with a new role", (needed) => {
  const story = explained((each) => runOf(each, each.lastDelayUs >= 1_000 * needed));
  expect(story.delays).toEqual([delays[20], delays[needed]]);
  expect(story.advice).toMatch(`needs the delay at raft.go:${needed}:`);
  expect(story.advice).toContain("An earlier one at raft.go:20 may have mattered too");
});

test("given a failure that needs no delay, then the report names none", () => {
  expect(explained((each) => runOf(each, true))).toEqual(runOf({}, true).story);
});

test("given runs that take another course, then the report only suspects the delay in which the role changed", () => {
  const story = explained((each) => runOf(each, false, delays.slice(1)));
  expect(story.advice).toContain("a delay at raft.go:20 may have mattered");
});

test("a program lags no more once a step has waited for 3 s, and is not delayed after the schedule", () => {
  const world = { nowUs: 0 };
  const pace = new Pace(world, { timeoutUs: 300_000 }, { seed: 2 });
  pace.beginStep(true);
  expect(pace.lag).toEqual({ poll: 30, delay_max: 1_000 });
  world.nowUs = 3_000_001;
  expect(pace.lag).toEqual({});
  pace.beginStep();
  expect(pace.lag).toEqual({ poll: 30, delay_max: 1_000 });
  pace.beginStep(false);
  expect(pace.lag).toEqual({ poll: 30 });
});
