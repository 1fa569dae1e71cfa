/** The check of a lab that can list its cases: it tries them in their order, and shows the first that fails. */

import type { Json } from "../../../device/json.ts";
import { createRandom, type Random } from "../../../device/random.ts";
import { count, ordinal } from "../../base/words.ts";
import { type Check, type Failure, type Outcome, outcomeOf, type Problem, plainStory, stated } from "../check.ts";
import type { Learner } from "../script/learner.ts";

/** What went wrong in a case. Without `found`, the search states how it has found that. */
export type Finding = Omit<Failure, "found" | "picture" | "again"> & Partial<Pick<Failure, "found" | "picture">>;

/** The cases of a check. Each is plain data, since it is stored to repeat its failure. */
export type Cases<Case> = {
  /** What a case is called. Default: `case`. */
  readonly noun?: string;
  /** The smallest first. */
  readonly list: () => readonly Case[];
  /** May add to `all` the cases that follow from this one. */
  readonly run: (learner: Learner, each: Case, all: Case[]) => Finding | null;
  /** Runs a failing case again, with what would slow the search, such as the learner's lines. Default: `run` has that. */
  readonly show?: (learner: Learner, each: Case) => Finding | null;
  /** A random case, for labs whose code exchanges no messages that the shared search could schedule. */
  readonly draw?: (random: Random) => Case;
  /** Default: `in the 3rd of 7 cases`, where `nth` is `3rd`. */
  readonly found?: (nth: string, each: Case) => string;
  /** Default: `holds in all 7 cases`, where `counted` is `7 cases`. */
  readonly summary?: (counted: string, all: readonly Case[]) => string;
  /** What a learner sees when all cases hold. */
  readonly pictureOf?: (learner: Learner) => Pick<Outcome, "picture" | "figures">;
};

/** Creates the check. */
export function caseCheck<Case>(cases: Cases<Case>): Check {
  const { noun = "case", run, show, draw, summary = (counted) => `holds in all ${counted}` } = cases;

  function shownFailure(learner: Learner, each: Case, first: Finding | null, found: string): Failure | null {
    // Code that uses `crypto` may not fail again.
    return failureOf(first && (show?.(learner, each) ?? first), found, each);
  }

  return {
    search(learner) {
      const all = [...cases.list()];
      for (const [place, each] of all.entries()) {
        const first = run(learner, each, all);
        if (first === null) continue;
        const nth = ordinal(place + 1);
        const found = cases.found?.(nth, each) ?? `in the ${nth} of ${count(all.length, noun)}`;
        return outcomeOf(shownFailure(learner, each, first, found));
      }
      return { summary: summary(count(all.length, noun), all), ...cases.pictureOf?.(learner), failure: null };
    },
    repeat: (learner, again) =>
      failureOf((show ?? run)(learner, again as Case, []), `the same ${noun} as before`, again),
    ...(draw && {
      trySeed(learner, seed) {
        const each = draw(createRandom(seed));
        return shownFailure(learner, each, run(learner, each, []), `a random run, seed ${seed}`);
      },
    }),
  };
}

/** A problem with a story that names none of the learner's lines. `null` if there is no problem. */
export function findingOf(problem: Problem | null, sentences: readonly string[]): Finding | null {
  return problem === null ? null : { ...stated(problem), story: plainStory(sentences) };
}

/** The failure of a case, which `again` repeats. `null` if nothing was found. */
export function failureOf(finding: Finding | null, found: string, again: unknown): Failure | null {
  return finding && { picture: [], found, ...finding, again: again as Json };
}
