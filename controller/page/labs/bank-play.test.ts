import { expect, test } from "vitest";
import { allChecks } from "../../course/labs/checks.ts";
import { traceOf } from "../../course/scenes/tracing.ts";
import { loadLearner } from "../../course/script/learner.ts";
import { answerOf, bundleOf, playAtRandom } from "./playing.fixture.ts";

const seeds = (length: number) => Array.from({ length }, (_, at) => at + 1);
const wrong = (bug: string) => bundleOf(answerOf(7, `wrong/${bug}.patch`));

test.each([
  ["the model answer", answerOf(7)],
  ["a bank that counts its receipts", answerOf(7, "right/counts-in-the-module.ts")],
  ["a snapshot that can be read only once", answerOf(7).replace("[...balances]", "[...balances].values()")],
])("random play never accuses %s", (_name, source) => {
  const bundle = bundleOf(source);
  for (const check of ["same-machines", "snapshot", "late-snapshot"])
    for (const seed of seeds(2))
      expect(playAtRandom(allChecks[check], bundle, seed, 200).problem, `${check}, seed ${seed}`).toBeUndefined();
});

const bugs = [
  ["allows-a-debt", "same-machines"],
  ["draws-receipts", "same-machines"],
  ["shows-no-balance", "same-machines"],
  ["uses-the-time", "same-machines"],
  ["counts-receipts", "snapshot"],
  ["keeps-its-first-snapshot", "snapshot"],
  ["saves-nothing", "snapshot"],
  ["reads-later", "late-snapshot"],
];

test.each(bugs)("random play catches a bank that %s", (bug, check) => {
  const bundle = wrong(bug);
  expect(seeds(50).some((seed) => playAtRandom(allChecks[check], bundle, seed, 200).problem)).toBe(true);
});

/** Only the names and times of a check's run reveal these. */
const rareBugs = [
  ["describes-the-payment", "same-machines"],
  ["splits-names", "snapshot"],
];

test.each([...bugs, ...rareBugs])("a bank that %s fails on nodes as in its check", (bug, check) => {
  const bundle = wrong(bug);
  const { failure } = allChecks[check].search(loadLearner(bundle));
  const { problem, play } = traceOf(allChecks[check], bundle, failure);
  expect(problem).toBe(failure.problem);
  const fixed = playAtRandom(allChecks[check], bundleOf(answerOf(7)), 1, 20, play);
  expect([fixed.problem, fixed.skipped]).toEqual([undefined, undefined]);
});
