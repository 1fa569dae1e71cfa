/** Runs the checks of a lab, up to the first that fails. */

import type { Json } from "../../device/json.ts";
import type { Check, Failure, Outcome } from "./check.ts";
import { diagnose } from "./diagnosis/diagnose.ts";
import { withSafetyNet } from "./diagnosis/safety-net.ts";
import { beat } from "./judge/pulse.ts";
import type { CheckName } from "./labs/checks.ts";
import { type Bundle, errorText, type Learner, loadLearner, type Mistake } from "./script/learner.ts";
import { createPlaceFinder, placeOfError } from "./script/places.ts";
import { findAsync, findWaiting } from "./script/waiting.ts";
import type { Findings } from "./steps/finding.ts";
import type { Print } from "./trace/trace.ts";

/** The result of a learner's code. */
export type Grade = {
  /** The checks that ran, in order, with their results. Only the last one can have failed. */
  readonly results: readonly CheckResult[];
  readonly failure: LabFailure | null;
};

/** The result of one check. */
export type CheckResult = Omit<Outcome, "failure"> & { readonly check: CheckName; readonly isPassed: boolean };

/** A failure, and the check that found it. */
export type LabFailure = Failure & {
  readonly check: CheckName;
  /** The last lines that the code printed in the run that failed, and how many came before them. */
  readonly prints: readonly Print[];
  readonly earlierPrints?: number;
  /** In a session that guides the learner: what the step checks find in the same code, from this check's first step on. */
  readonly findings?: Findings;
};

/** A failure of an earlier version of the code. */
export type EarlierFailure = { readonly check: CheckName; readonly again: Json };

/** The checks that a judge has. */
export type Checks = { readonly [Name in CheckName]?: Check };

/** Grades code. Replays `earlier` first: if it still fails, as is likely, its check can skip the search. */
export function grade(
  checks: Checks,
  bundle: Bundle,
  names: readonly CheckName[],
  earlier: EarlierFailure | null,
): Grade | Mistake {
  return withLearner(bundle, (learner) => runChecks(checks, learner, names, earlier));
}

/** Loads code and runs it. Returns the learner's mistake if there is one. */
function withLearner<Result extends Grade | SeedsResult>(
  bundle: Bundle,
  run: (learner: Learner) => Result,
): Result | Mistake {
  beat();
  const waiting = findWaiting(bundle);
  if (waiting !== null) return waiting;
  let learner: Learner;
  try {
    learner = loadLearner(bundle);
  } catch (error) {
    const place = placeOfError(error, createPlaceFinder(bundle.map));
    return findAsync(bundle) ?? { problem: `The file cannot be loaded: ${errorText(error)}`, place };
  }
  const result = run(learner);
  return result.failure === null ? result : (findAsync(bundle) ?? result);
}

function runChecks(
  checks: Checks,
  learner: Learner,
  names: readonly CheckName[],
  earlier: EarlierFailure | null,
): Grade {
  const repeated =
    earlier && names.includes(earlier.check) ? checkOf(checks, earlier.check).repeat(learner, earlier.again) : null;
  const results: CheckResult[] = [];
  for (const check of names) {
    const { failure, ...found }: Outcome =
      repeated !== null && check === earlier?.check
        ? { summary: repeated.found, failure: repeated }
        : checkOf(checks, check).search(learner);
    results.push({ check, isPassed: failure === null, ...found });
    if (failure !== null) return { results, failure: labFailureOf(checks, learner, check, failure) };
  }
  return { results, failure: null };
}

function labFailureOf(checks: Checks, learner: Learner, check: CheckName, failure: Failure): LabFailure {
  return { ...diagnose(checkOf(checks, check), learner, failure), check };
}

/** Random cases that were tried. */
export type SeedsResult = { readonly seeds: number; readonly failure: LabFailure | null };

/** Tries the larger random cases of all checks, while `shouldContinue` returns true. */
export function trySeeds(
  checks: Checks,
  bundle: Bundle,
  names: readonly CheckName[],
  fromSeed: number,
  shouldContinue: (seeds: number) => boolean,
): SeedsResult | Mistake {
  return withLearner(bundle, (learner) => {
    let seeds = 0;
    while (shouldContinue(seeds)) {
      for (const check of names) {
        beat();
        const failure = checkOf(checks, check).trySeed?.(learner, fromSeed + seeds) ?? null;
        if (failure !== null) return { seeds: seeds + 1, failure: labFailureOf(checks, learner, check, failure) };
      }
      seeds += 1;
    }
    return { seeds, failure: null };
  });
}

/** Throws if this judge lacks the check. */
export function checkOf(checks: Checks, name: CheckName): Check {
  const check = checks[name];
  if (check === undefined) throw new RangeError(`The check "${name}" runs only in a terminal.`);
  return withSafetyNet(check);
}
