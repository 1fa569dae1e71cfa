import { expect, test } from "vitest";
import { allChecks } from "../../course/labs/checks.ts";
import { traceOf, traceOfPlay } from "../../course/scenes/tracing.ts";
import { loadLearner } from "../../course/script/learner.ts";
import { answerOf, bundleOf, playAtRandom } from "./playing.fixture.ts";

const checks = { 4: allChecks.campaign, 5: allChecks["complete-log"], 13: allChecks["old-terms"] };
/** Enough for an election and a commit between two faults. */
const eventsMax = 8;

test.each([
  [4, "counts-old-terms.ts", 4, /different entries/],
  [5, "votes-twice.patch", 1, /both lead/],
  [5, "prefers-the-longer-log.ts", 3, /lacks an entry/],
  [13, "counts-its-unflushed-log.ts", 1, /only on the disk of n2/],
  [13, "commits-an-old-term.patch", 6, /different entries/],
  [13, "compares-only-lengths.patch", "random", /entries are never lost/],
] as const)("lab %i: %s fails again when taken over, and no action accuses its fix", (lab, file, again, problem) => {
  const [check, wrong] = [checks[lab], bundleOf(answerOf(lab, `wrong/${file}`))];
  const learner = loadLearner(wrong);
  const { play, steps } = traceOf(
    check,
    wrong,
    again === "random" ? check.trySeed(learner, 1) : check.repeat(learner, again),
  );
  expect(steps.every(({ moveCount }) => moveCount !== undefined)).toBe(true);
  expect(steps.flatMap(({ notes = [] }) => notes).join()).toMatch(/\) returns /);
  const replayed = traceOfPlay(check, wrong, play);
  expect(replayed.problem).toMatch(problem);
  expect(replayed.skipped).toBeUndefined();
  expect(playAtRandom(check, bundleOf(answerOf(lab)), 1, 60, play, eventsMax).problem).toBeUndefined();
});

test.each([
  [5, "votes-twice.patch", 27, /both lead/],
  [5, "ignores-the-log.patch", 1, /never overwritten/],
  [13, "counts-the-wanted-entry.patch", 3, /only on the disk/],
  [13, "counts-its-unflushed-log.ts", 13, /only on the disk/],
] as const)("lab %i: random play catches %s, and the same actions pass with the answer", (lab, file, seed, problem) => {
  const caught = playAtRandom(checks[lab], bundleOf(answerOf(lab, `wrong/${file}`)), seed, 100, undefined, eventsMax);
  expect(caught.problem).toMatch(problem);
  expect(traceOfPlay(checks[lab], bundleOf(answerOf(lab)), caught.play).problem).toBeUndefined();
});
