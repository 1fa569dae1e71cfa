import { expect, test } from "vitest";
import { grade } from "../../course/grade.ts";
import { answerTo } from "../../course/judge/answer.ts";
import { raftLooks } from "../../course/labs/19-your-own-raft/raft-rules.ts";
import { allChecks, type CheckName } from "../../course/labs/checks.ts";
import { overlapsIn, sketchDiagram } from "../diagram/canvas.fixture.ts";
import { answerOf, bundleOf } from "../labs/playing.fixture.ts";
import { clockText } from "./clock-text.ts";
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
  return { source, failure, steps, folds, data: diagramOf(steps, folds, steps.length - 1) };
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
  const promises = expect.arrayContaining(['promise 6: "A" in 3', 'promise 6: "B" in 4']);
  expect(data.arrows.flatMap(({ label, emphasis }) => (emphasis === "strong" ? label : []))).toEqual(promises);
  expect(words).toEqual(promises);
  expect(overlapsIn(texts)).toEqual([]);
  expect(data.marks.at(-1)).toMatchObject({ row: "n1", look: "error", label: 'decides "A"' });
});

test("given a crowd of messages, then arrows fade, but never the one that the shown step receives", () => {
  const sent = Array.from({ length: 20 }, (_, at) => ({ id: `m${at}`, from: "a", to: "b", label: "append" }));
  const step = { atUs: 1, panels: [{ name: "a" }, { name: "b" }], sides: [], messages: [] };
  const arrivals = sent.map((message) => ({ ...step, messages: [message] }));
  const steps = timeSteps([{ ...step, turn: { node: "a", sent } }, ...arrivals], []);
  const emphases = diagramOf(steps, [], 2).arrows.map(({ emphasis }) => emphasis);
  expect([...emphases.slice(0, 3), emphases.at(-1)]).toEqual(["faint", "strong", "faint", "plain"]);
});

test("given a coordinator that never sends its decision, then the turn that saves it is a cause", () => {
  const { steps, data } = runOf(22, "transfer-votes", [/waiting = new Set\(shards\);\s+send/, "send"]);
  expect(steps.at(-1).panels[0].lines).toEqual([{ text: 'saved: "commit"' }]);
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
  const { steps, failure } = runOf(19, "raft-replicate", ["log.slice(prevLogIndex)", "log.slice(nextIndex)"]);
  expect(failure.rule).toMatch(/either side. The leader sends the entries right after prevLogIndex/);
  const { input, saved } = steps.at(-1).turn;
  const entry = expect.objectContaining({ summary: "term 1, k1=1" });
  expect(input.fields).toContainEqual(entry);
  expect(saved).toContainEqual(entry);
});

test("given nodes that restart at the same time, then each is down until its own step", () => {
  const { steps, data } = runOf(19, "raft-restart", [/(votedFor = candidate;)\s+save\(\);/, "$1"]);
  expect(steps.at(-1).panels.map(({ look }) => look)).toEqual(["off", "off", "plain"]);
  expect(data.marks.at(-1)).toMatchObject({ look: "error", label: "restarts" });
});

test("given a follower that keeps a replaced entry, then that turn has a hint, and its note links to the helper", () => {
  const bug = ["from - snapshot.index - 1)", "from - snapshot.index)"] as const;
  const { source, failure, steps, data } = runOf(23, "raft-retry", bug);
  expect(failure.rule).toMatch(/either side. The follower confirms only/);
  const { turn, time, notes, notePlaces } = steps.find((step) => step.turn?.mismatch);
  expect(turn.mismatch).toBe("Saved 3 entries, but reported 2.");
  expect(data.marks).toContainEqual(expect.objectContaining({ at: time, label: "saved differs from reported" }));
  const line = source.split("\n").findIndex((text) => text.includes('"raft_log", from, entries')) + 1;
  expect(notePlaces[notes.find((note) => note.includes("stores"))]).toBe(`own.ts:${line}`);
});

test("an error's label has its meaning", () => {
  expect(raftLooks([]).labelOf({ type: "error", code: 11 })).toBe("error 11 (refused)");
  expect(raftLooks([]).labelOf({ type: "error", code: 1000 })).toBe("error 1000");
});

test("the clock counts a long wait in larger units", () => {
  const texts = [1_896_000, 7_199_999_900, 31_536_000_002_000].map(clockText);
  expect(texts).toEqual(["1.896 s", "2 hours + 0.000 s", "1 year + 0.002 s"]);
});
