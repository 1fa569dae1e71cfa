/**
 * Long cases, for code with a bound that small cases never reach: it tries only ten times, or remembers only the last
 * hundred messages. Such a run has too many steps to list, so each case summarises its own.
 */

import type { Json } from "../../device/json.ts";
import { count } from "../base/words.ts";
import type { Check, Failure } from "./check.ts";
import type { Learner } from "./learner.ts";

/** One schedule that repeats something many times. */
export type LongCase = {
  /** How often, ascending, so that a small bound fails in a short run. The lab's text states the last one. */
  readonly sizes: readonly number[];
  run(learner: Learner, size: number): Finding | null;
};

/** What went wrong in a long case. */
export type Finding = Pick<Failure, "problem" | "story"> & Partial<Pick<Failure, "picture" | "figures">>;

/** The data needed to repeat a long case: its index and its size. */
type Again = { readonly long: number; readonly size: number };

/** The usual sizes: each is a little above a bound that people choose. */
export function sizesUpTo(max: number): readonly number[] {
  return [...[6, 12, 120].filter((size) => 2 * size < max), max];
}

/** A check that tries `cases` once the small cases of `check` have passed. */
export function withLongCases(check: Check, cases: readonly LongCase[]): Check {
  function failureOf(learner: Learner, again: Again): Failure | null {
    const finding = cases[again.long]?.run(learner, again.size) ?? null;
    return finding && { picture: [], ...finding, found: "in a long case", again };
  }
  const orLong = <Result>(small: (learner: Learner, again: Json) => Result) => {
    return (learner: Learner, again: Json) => (isLong(again) ? failureOf(learner, again) : small(learner, again));
  };
  return {
    ...check,
    search(learner) {
      const outcome = check.search(learner);
      if (outcome.failure !== null || cases.length === 0) return outcome;
      for (const [long, { sizes }] of cases.entries()) {
        for (const size of sizes) {
          const failure = failureOf(learner, { long, size });
          if (failure !== null) return { summary: failure.found, failure };
        }
      }
      return { ...outcome, summary: `${outcome.summary}, and in ${count(cases.length, "long case")}` };
    },
    repeat: orLong(check.repeat),
    runAgain: orLong(check.runAgain ?? check.repeat),
  };
}

/** A problem with a story that names none of the learner's lines. `null` if there is no problem. */
export function findingOf(problem: string | null, sentences: readonly string[]): Finding | null {
  return problem === null ? null : { problem, story: sentences.map((text) => ({ text, place: null })) };
}

function isLong(again: Json): again is Again {
  return Object.hasOwn(Object(again), "long");
}
