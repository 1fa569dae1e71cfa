import { expect, test } from "vitest";
import { grade } from "../../course/grade.ts";
import { allChecks, type CheckName } from "../../course/labs/checks.ts";
import { traceOf } from "../../course/scenes/tracing.ts";
import { readTabLabs } from "../lab-files.ts";
import { bundleOf } from "./playing.fixture.ts";
import { translate } from "./translate.ts";

const labs = readTabLabs().filter(({ needsTerminal }) => !needsTerminal);

function traced(source: string, check: CheckName) {
  const bundle = translate("own.ts", source);
  if ("problem" in bundle) throw new Error(bundle.problem);
  const result = grade(allChecks, bundle, [check], null);
  if ("problem" in result) throw new Error(result.problem);
  expect(result.failure?.recording).toBeUndefined();
  const { steps = [], panels = [], problem: shown } = traceOf(allChecks[check], bundle, result.failure) ?? {};
  return { steps, panels, shown, problem: result.failure?.problem };
}

test.each(labs)("lab $number has a trace for its starting file and for its question", (lab) => {
  const starts = lab.checks.slice(0, 1).map(({ check }) => traced(lab.start, check));
  for (const { steps, shown, problem } of [...starts, traced(lab.example, lab.question.run.check)]) {
    expect(steps.length).toBeGreaterThan(1);
    expect(shown).toBe(problem);
    for (const { cards, messages } of steps) {
      expect(cards.map(({ name }) => name)).toEqual(
        expect.arrayContaining(messages.flatMap(({ from, to }) => [from, to])),
      );
    }
  }
});

test.each(labs)("lab $number shows a run of its answer", ({ answer, checks }) => {
  const trace = traceOf(allChecks[checks.at(-1).check], bundleOf(answer), null);
  expect(trace.steps.length).toBeGreaterThan(3);
  expect(trace.problem).toBeUndefined();
});

test("a schedule that passes has the logs after each line, and names the nodes that refuse a vote", () => {
  const { panels } = traced(labs.find(({ number }) => number === 6)?.answer ?? "", "figure-8");
  const hasA = (at: number) => panels.at(at)?.cards.filter(({ log }) => log?.some(({ text }) => text === '"A"')).length;
  expect(panels).toHaveLength(16);
  expect(panels[8]).toMatchObject({ place: "own.ts:16", text: expect.stringContaining("n2 refuses.") });
  expect([5, 6, 12, -1].map(hasA)).toEqual([1, 2, 3, 0]);
});

test("a long exchange of huge messages has a bounded trace, with the saved state and the line", () => {
  const source = `export default (node) => {
    let left = 800;
    const ping = (to) => void (left-- && node.send(to, { type: "ping", text: "x".repeat(2_000) }));
    node.save({ id: node.id });
    return { broadcast: () => ping("n2"), ping: (_, { src }) => ping(src) };
  };`;
  const { steps } = traced(source, "best-effort");
  expect(steps.length).toBeLessThan(1_500);
  expect(steps[9]?.messages[0]).toMatchObject({ place: "own.ts:3", content: expect.stringMatching(/^.{599}…$/) });
  expect(steps[9]?.turn?.saved).toEqual([{ name: "id", text: '"n1"' }]);
});

test.each([
  ["lock(); yield store('counter', 1);", /is 1\. A step does nothing without `yield`: see own.ts:2\.$/],
  ["yield lock();", /never finishes\.$/],
])("given a thread with %s, then the failure names only steps that lack `yield`", (body, problem) => {
  expect(traced(`export default function* ({ lock, store }) {\n${body}\n}`, "all-orders").problem).toMatch(problem);
});

test("given a schedule that loses an entry too early, then the failure explains that", () => {
  const { problem } = traced(labs.find(({ number }) => number === 6)?.start ?? "", "figure-8");
  expect(problem).toBe('"A" was replaced, but no node had applied it yet.');
});
