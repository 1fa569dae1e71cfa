import { expect, test } from "vitest";
import { grade } from "../../course/grade.ts";
import { findLab } from "../../course/lab-folders.ts";
import { readProgram } from "../../course/lab-programs.ts";
import { allChecks, type CheckName } from "../../course/labs/checks.ts";
import { traceOf } from "../../course/scenes/tracing.ts";
import { translate } from "../../course/script/translate.ts";
import { readTabLabs } from "../lab-files.ts";
import { bundleOf } from "./playing.fixture.ts";

const labs = readTabLabs().filter(({ needsTerminal }) => !needsTerminal);

function traced(source: string, check: CheckName) {
  const bundle = translate("own.ts", source);
  if ("problem" in bundle) throw new Error(bundle.problem);
  const result = grade(allChecks, bundle, [check], null);
  if ("problem" in result) throw new Error(result.problem);
  expect(result.failure?.recording).toBeUndefined();
  const { steps = [], frames = [], problem: shown } = traceOf(allChecks[check], bundle, result.failure) ?? {};
  return { steps, frames, shown, problem: result.failure?.problem, failure: result.failure };
}

test.each(labs)("lab $number has a trace for its starting file and for its question", (lab) => {
  const starts = lab.checks.slice(0, 1).map(({ check }) => traced(lab.start, check));
  for (const { steps, shown, problem } of [...starts, traced(lab.example, lab.question.run.check)]) {
    expect(steps.length).toBeGreaterThan(1);
    expect(shown).toBe(problem);
    for (const { panels, messages } of steps) {
      expect(panels.map(({ name }) => name)).toEqual(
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

function tracedMistake(number, name, check) {
  const bundle = bundleOf(readProgram(findLab(`${number}`), `wrong/${name}`));
  const { failure } = grade(allChecks, bundle, [check], null);
  const trace = traceOf(allChecks[check], bundle, failure);
  return { ...trace, failure, bundle, opening: trace.steps.at(trace.opensAt ?? -1) };
}

test.each([
  [19, "does-not-back-off.patch", "raft-replicate", /^(n\d) is stuck: it keeps receiving "append_result"/],
  [19, "fixed-timeout.patch", "raft-elect", /^(n\d) is stuck: its timer keeps firing, and it sends "request_vote"/],
  [21, "never-retries.patch", "paxos-progress", /^(n\d) is stuck: this is its last step/],
  [16, "never-answers.patch", "majority", /^(n\d) is stuck: this is its last step/],
  [10, "never-watches.ts", "one-leader", /^(n\d) is stuck: /],
  [22, "sends-the-decision-once.patch", "transfer-network", /^(n\d) is stuck: /],
])("in lab %i, the run of %s opens at the node that is stuck", (number, name, check, note) => {
  const { opening, failure } = tracedMistake(number, name, check);
  const [, stuck] = note.exec(opening.notes.at(-1));
  expect(failure.problem).toContain(stuck);
  expect(opening).toMatchObject({ isCause: true, turn: { node: stuck } });
  expect(opening.panels.filter(({ role }) => role?.look === "wrong").map((panel) => panel.name)).toEqual([stuck]);
});

test.each([
  [10, "never-watches.ts", "one-leader"],
  [14, "forwards-ten-times.patch", "best-effort"],
  [16, "never-answers.patch", "majority"],
  [21, "never-retries.patch", "paxos-progress"],
  [22, "sends-the-decision-once.patch", "transfer-network"],
])("in lab %i, the run of %s opens at a stuck node whatever its problem says", (number, name, check) => {
  const { failure, bundle } = tracedMistake(number, name, check);
  const problem = "Something is wrong.";
  const repeat = (learner, again) => ({ ...allChecks[check].repeat(learner, again), problem });
  const { steps, opensAt } = traceOf({ ...allChecks[check], repeat }, bundle, { ...failure, problem });
  const marked = steps[opensAt].panels.filter(({ role }) => role?.look === "wrong");
  expect(marked).toHaveLength(1);
  expect(failure.facts.stuck).toContain(marked[0].name);
});

test("a message without a handler is distinguished from an error that the code throws", () => {
  const source = 'export default (node) => ({ broadcast: () => node.send("n2", { type: "copy" }) });';
  const { steps, failure } = traced(source, "best-effort");
  const step = steps.findLast(({ turn }) => turn?.error !== undefined);
  expect(step.turn.error.isMissingHandler).toBe(true);
  expect(failure.facts).toEqual({ isMissingHandler: true, countsSurprises: true });
  const thrown = traced(`export default () => { throw new Error('n1 has no handler for "copy".'); };`, "best-effort");
  expect(thrown.failure.facts.isMissingHandler).toBe(false);
});

test("a long case has its own steps, also with too many nodes to draw", () => {
  const text = tracedMistake(17, "ends-at-one.patch", "text").opening;
  expect(text.text).toContain("insert");
  expect(text.panels[0].lines[0].text).toContain('shows "');
  const { opening, failure } = tracedMistake(14, "forwards-ten-times.patch", "best-effort");
  expect(opening.notes[0]).toMatch(/^Only 6 of the \d+ nodes/);
  expect(failure.problem).toContain(`but ${opening.panels.find(({ role }) => role?.look === "wrong").name} never`);
});

test("the messages of a register have the lab's words, and none of Adrift's numbers", () => {
  const { steps } = tracedMistake(16, "answers-what-it-finds.ts", "atomic");
  const messages = steps.flatMap(({ turn }) => turn?.sent ?? []);
  expect(new Set(messages.map(({ label }) => label.split(" ")[0]))).toEqual(
    new Set(["newest", "has", "store", "stored", "read_ok"]),
  );
  expect(messages.map(({ content }) => content).join()).not.toMatch(/\d{5}|in_reply_to/);
});

test("a ballot that is used again after a restart is named", () => {
  const { failure, steps } = tracedMistake(21, "forgets-its-round.patch", "paxos-restarts");
  expect(failure.problem).toMatch(/n\d has sent prepare \d+ both before and after its restart\.$/);
  expect(steps.find(({ notes }) => notes?.join().includes("as before its restart"))?.isCause).toBe(true);
});

test("a date of a given time is allowed, and the advice for a clock names what the lab has", () => {
  const { answer, checks } = labs.find(({ number }) => number === 7);
  const problemWith = (call) => traced(answer.replace(/apply\(.*\{\n/, `$&${call};`), checks[0].check).problem;
  expect(problemWith("new Date(0).toISOString() + Date.UTC(2030)")).toBeUndefined();
  for (const call of ["new Date()", "Date()", "Date.now()"]) expect(problemWith(call)).toMatch(/Use timeMs of/);
  expect(traced("export default function* () { Date.now(); }", "all-orders").problem).not.toContain("node.");
  expect(traced("export default () => Date.now();", "best-effort").problem).toContain("Use nowMs of the node.");
});

test("a schedule that passes has the logs after each line, and names the nodes that refuse a vote", () => {
  const { frames } = traced(labs.find(({ number }) => number === 6)?.answer ?? "", "figure-8");
  const hasA = (at: number) =>
    frames.at(at)?.panels.filter(({ log }) => log?.some(({ text }) => text === '"A"')).length;
  expect(frames).toHaveLength(16);
  expect(frames[8]).toMatchObject({ place: "own.ts:16", text: expect.stringContaining("n2 refuses.") });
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
