import { expect, test } from "vitest";
import { allChecks, type CheckName } from "../../labs/checks.ts";
import { grade } from "../../labs/grade.ts";
import { answerTo } from "../../labs/judge/answer.ts";
import { overlapsIn, sketchDiagram } from "../diagram/canvas.fixture.ts";
import { answerOf, bundleOf } from "../labs/playing.fixture.ts";
import { foldAt, foldsOf, stepBeside } from "./folding.ts";
import { diagramOf, stepNear, timeSteps } from "./trace-diagram.ts";

/** The model's ordinary run, or the failing run of a wrong answer (a file, or a replacement), at its last step. */
function runOf(lab: number, check: CheckName, wrong?: string | readonly [RegExp | string, string]) {
  const source = typeof wrong === "object" ? answerOf(lab).replace(...wrong) : answerOf(lab, wrong);
  const bundle = bundleOf(source);
  const failure = wrong === undefined ? null : grade(allChecks, bundle, [check], null).failure;
  const { trace } = answerTo({ kind: "trace", bundle, check, failure }, allChecks).answer;
  const folds = foldsOf(trace.steps, "news");
  const steps = timeSteps(trace.steps, folds);
  return { steps, folds, data: diagramOf(steps, folds, steps.length - 1) };
}

test("Raft's heartbeats fold, stepping skips them, and a click finds each step or fold", () => {
  const { steps, folds, data } = runOf(19, "raft-hostile");
  const [{ first, last }] = folds;
  expect([stepBeside(folds, first - 1, 1), stepBeside(folds, last + 1, -1)]).toEqual([last + 1, first - 1]);
  expect(foldsOf(steps, "all")).toEqual([]);
  expect(steps.filter(({ isFolded, isMoment }) => isFolded && isMoment)).toEqual([]);
  for (const [at, { time }] of steps.entries()) expect(stepNear(steps, time)).toBe(foldAt(folds, at)?.first ?? at);
  expect(data.arrows.filter(({ start, end }) => end <= start)).toEqual([]);
  expect(data.bands).toContainEqual(expect.objectContaining({ look: "bar", label: "leader, term 1" }));
});

test("given a proposer that adopts the wrong value, then both of its promises stand out and can be read", () => {
  const { steps, data } = runOf(21, "paxos-one-value", "wrong/adopts-the-last.patch");
  const { end } = steps.at(-1);
  const { words, texts } = sketchDiagram({ data, now: end, end }, { width: 686, height: 188 });
  const promises = expect.arrayContaining(['promise 6 3 "A"', 'promise 6 4 "B"']);
  expect(data.arrows.flatMap(({ label, emphasis }) => (emphasis === "strong" ? label : []))).toEqual(promises);
  expect(words).toEqual(promises);
  expect(overlapsIn(texts)).toEqual([]);
  expect(data.marks.at(-1)).toMatchObject({ row: "n1", look: "error", label: 'decides "A"' });
});

test("given a coordinator that never sends its decision, then the turn that saves it is a cause", () => {
  const { data } = runOf(22, "transfer-votes", [/waiting = new Set\(shards\);\s+send/, "send"]);
  expect(data.marks.slice(-3)).toMatchObject([
    { row: "n3", label: "locks its account" },
    { row: "n1", label: "saves, sends nothing", emphasis: "strong" },
    { row: "n1", label: "no timer left" },
  ]);
});

test("given retries that end too early, then the last timer is a cause", () => {
  const { steps, data } = runOf(22, "transfer-network", ["waiting.size > 0", "waiting.size > 1"]);
  expect(steps[0].turn.timerMs).toBe(100);
  expect(data.marks.at(-1)).toMatchObject({ look: "timer", label: "no timer left", emphasis: "strong" });
});

test("given a leader that skips an entry, then the entry that it sends instead can be read", () => {
  const { steps } = runOf(19, "raft-replicate", ["log.slice(prevLogIndex)", "log.slice(nextIndex)"]);
  const { input, saved } = steps.at(-1).turn;
  const entry = expect.objectContaining({ summary: "term 1, k1=1" });
  expect(input.fields).toContainEqual(entry);
  expect(saved).toContainEqual(entry);
});

test("given nodes that restart at the same time, then each is down until its own step", () => {
  const { steps, data } = runOf(19, "raft-restart", [/(votedFor = candidate;)\s+save\(\);/, "$1"]);
  expect(steps.at(-1).cards.map(({ look }) => look)).toEqual(["off", "off", "plain"]);
  expect(data.marks.at(-1)).toMatchObject({ look: "error", label: "restarts" });
});
