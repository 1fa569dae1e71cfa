/**
 * Long cases, for code with a bound that small cases never reach: it tries only ten times, or remembers only the last
 * hundred messages. Such a run has too many steps to list, so each case summarises its own.
 */

import { count } from "../../base/words.ts";
import { type Check, type Failure, outcomeOf, withCasesOf } from "../check.ts";
import type { Learner } from "../script/learner.ts";
import { orStop, Stop } from "./caller.ts";
import { type Finding, failureOf } from "./cases.ts";
import { findingOfStop, withReplay } from "./last-calls.ts";

/** One schedule that repeats something many times. */
export type LongCase = {
  /**
   * How often, ascending, so that a small bound fails in a short run. The lab's text states the last one.
   * A case with variants instead of sizes lists their numbers.
   */
  readonly sizes: readonly number[];
  run(learner: Learner, size: number): Finding | null;
};

/** The data needed to repeat a long case: its index and its size. */
type Again = { readonly long: number; readonly size: number };

/** How long a fault of a long case lasts. */
export const yearMs = 365 * 24 * 3_600_000;

/** The usual sizes: each is a little above a bound that people choose. */
export function sizesUpTo(max: number): readonly number[] {
  return [...[6, 12, 120].filter((size) => 2 * size < max), max];
}

/** A check that tries `cases` once the small cases of `check` have passed. */
export function withLongCases(check: Check, cases: readonly LongCase[]): Check {
  function tryCase(learner: Learner, again: Again): Failure | null {
    learner.journal.clear();
    const result = orStop(() => cases[again.long]?.run(learner, again.size) ?? null);
    const finding = result instanceof Stop ? findingOfStop(learner, result) : result && withReplay(learner, result);
    return failureOf(finding, "in a long case", again);
  }
  return {
    ...withCasesOf(check, "long", { repeat: (learner, again) => tryCase(learner, again as Again) }),
    search(learner) {
      const outcome = check.search(learner);
      if (outcome.failure !== null || cases.length === 0) return outcome;
      for (const [long, { sizes }] of cases.entries()) {
        for (const size of sizes) {
          const failure = tryCase(learner, { long, size });
          if (failure !== null) return outcomeOf(failure);
        }
      }
      return { ...outcome, summary: `${outcome.summary}, and in ${count(cases.length, "long case")}` };
    },
  };
}

const padding = "x".repeat(600);

/** Texts that code mistakes for no text, for a property of all objects, or for each other once it has made keys of them. */
const textPairs: readonly (readonly [string, string])[] = [
  ["", " "],
  ["constructor", "__proto__"],
  ["tea", "Tea"],
  ["1", "1.0"],
  ["a: b, c-d|e/f#g_h@i;ü", "a: b, c-d|e/f#g_h@i;ö"],
  ["no", "on"],
  // The usual hashes, with the factors 31 and 33, collide on these.
  ["Aa", "BB"],
  ["Ab", "BA"],
  [`${padding}1${padding}`, `${padding}2${padding}`],
  ["🍕", "🍔"],
];

/** A case that runs with each pair of texts that are easy to confuse. */
export function withUnusualTexts(run: (learner: Learner, one: string, other: string) => Finding | null): LongCase {
  const short = (text: string) => text.replaceAll(padding, `(${padding.length} times x)`);
  return {
    sizes: [...textPairs.keys()],
    run(learner, place) {
      const pair = textPairs[place];
      const finding = pair && run(learner, ...pair);
      if (!finding) return null;
      const sentences = [{ text: "People may write any text.", place: null }, ...finding.story];
      const story = sentences.map((sentence) => ({ ...sentence, text: short(sentence.text) }));
      const { problem, picture: _picture, figures: _figures, ...rest } = finding;
      return { ...rest, problem: short(problem), story, found: "with unusual strings" };
    },
  };
}

/** Leaves out every step that a failure does not need. */
export function neededOf<Step>(steps: readonly Step[], fails: (steps: readonly Step[]) => boolean): readonly Step[] {
  const fewer = steps.reduceRight(
    (kept, _, at) => (fails(kept.toSpliced(at, 1)) ? kept.toSpliced(at, 1) : kept),
    steps,
  );
  return fewer.length < steps.length ? neededOf(fewer, fails) : steps;
}
