import { expect, test } from "vitest";
import { allChecks } from "../../../course/labs/checks.ts";
import { traceOfPlay } from "../../../course/scenes/tracing.ts";
import { bundleOf, labs, playAtRandom } from "../../labs/playing.fixture.ts";
import { lastTurn, withoutProbed } from "./played.fixture.ts";

const cases = labs.flatMap(({ number, checks, answer, start }) => {
  const check = checks.map((each) => allChecks[each.check]).findLast(({ playing }) => playing !== undefined);
  return check === undefined ? [] : { number, check, answer, start };
});

test.each(cases)("probes change no run of lab $number, and show its code", ({ check, answer, start }) => {
  const moves = playAtRandom(check, bundleOf(answer), 1, 25).play ?? null;
  for (const source of [start, answer]) {
    const trace = traceOfPlay(check, bundleOf(source), moves);
    expect(withoutProbed(trace)).toEqual(traceOfPlay(check, bundleOf(source), moves, false));
  }
  const usual = traceOfPlay(check, bundleOf(answer), null);
  const steps = usual.steps.filter(({ turn }) => turn?.variables?.calls.length);
  expect(lastTurn({ ...usual, steps }).ranLines.length).toBeGreaterThan(1);
});
