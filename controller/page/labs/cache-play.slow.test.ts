import { expect, test } from "vitest";
import { allChecks } from "../../course/labs/checks.ts";
import { traceOf, traceOfPlay } from "../../course/scenes/tracing.ts";
import { loadLearner } from "../../course/script/learner.ts";
import { answerOf, bundleOf, playAtRandom } from "./playing.fixture.ts";

const seeds = (length: number) => Array.from({ length }, (_, at) => at + 1);

function problemAtRandom(file: string, seed: number) {
  return playAtRandom(allChecks["no-lost-order"], bundleOf(answerOf(11, file)), seed, 200).problem;
}

function failedRun(file: string, name: string) {
  const [check, bundle] = [allChecks[name], bundleOf(answerOf(11, file))];
  const { failure } = check.search(loadLearner(bundle));
  const { problem, steps, play } = traceOf(check, bundle, failure);
  expect(problem).toBe(failure.problem);
  return {
    problem,
    notes: steps.at(-1).notes,
    lines: steps.at(-1).panels.flatMap(({ lines }) => lines.map(({ text }) => text)),
    playWith: (other?: string) => traceOfPlay(check, bundleOf(answerOf(11, other)), play),
  };
}

test.each(["answer/leader.ts", "right/keeps-a-margin.ts", "right/looks-up-a-limit.ts"])(
  "random play never accuses %s",
  (file) => expect(seeds(8).flatMap((seed) => problemAtRandom(file, seed) ?? [])).toEqual([]),
);

test.each(["allows-one-more", "risks-one-order"])("random play catches a rule that %s", (bug) => {
  expect(seeds(50).some((seed) => problemAtRandom(`wrong/${bug}.patch`, seed)?.includes("gone"))).toBe(true);
});

test.each([
  ["start/leader.ts", "few-lost"],
  ["wrong/allows-one-more.patch", "few-lost"],
  ["wrong/guesses-the-time-of-the-cut.ts", "few-lost"],
  ["wrong/holds-every-20th.ts", "few-lost"],
  ["wrong/stops-waiting-at-500.patch", "few-lost"],
  ["wrong/risks-one-order.patch", "no-lost-order"],
])("%s loses the same writes on nodes as in its check, and the fix passes", (file, check) => {
  const { problem, playWith } = failedRun(file, check);
  expect(playWith(file).problem).toBe(problem);
  expect(playWith().problem).toBeUndefined();
});

test("given slow visits, then the run ends while they wait", () => {
  const { lines, notes } = failedRun("wrong/is-too-careful.patch", "quick-answers");
  expect(lines).toContain("15 uncopied, 10 waiting");
  expect(notes).toEqual([
    'mayAnswer({ key: "visits", uncopied: 1 }) returns true.',
    'mayAnswer({ key: "visits", uncopied: 6 }) returns false.',
  ]);
});

test("given an order without an answer, then the run ends with it copied and waiting", () => {
  expect(failedRun("wrong/never-answers-orders.patch", "few-lost").lines).toContain("0 uncopied, 1 waiting");
});
