/**
 * Runs the checks of a lab, up to the first that fails. A verdict is `grade`, and then round 0 of `trySeeds`. Neither depends
 * on the time or the machine, so the page, the terminal and a teacher's grading agree.
 */

import type { Json } from "../../device/json.ts";
import { createRandom } from "../../device/random.ts";
import { grouped } from "../base/words.ts";
import { type Check, type Failure, type Outcome, usualSeeds } from "./check.ts";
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
  /** The failure is that of an earlier version's case, which a teacher's grading may lack. So it is no verdict. */
  readonly isRepeated?: boolean;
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

/** Grades code. Replays `earlier` first: if it still fails, as is likely, that is the result, and no check searches. */
export function grade(
  checks: Checks,
  bundle: Bundle,
  names: readonly CheckName[],
  earlier: EarlierFailure | null,
): Grade | Mistake {
  return withLearner(bundle, (learner) => runChecks(checks, learner, names, earlier));
}

/** Loads code and runs it. Returns the learner's mistake if there is one. */
function withLearner(bundle: Bundle, run: (learner: Learner) => Grade): Grade | Mistake {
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
  if (earlier !== null && repeated !== null) {
    const results = [{ check: earlier.check, isPassed: false, summary: repeated.found }];
    return { results, failure: labFailureOf(checks, learner, earlier.check, repeated), isRepeated: true };
  }
  const results: CheckResult[] = [];
  for (const check of names) {
    const { failure, ...found } = search(checkOf(checks, check), learner);
    results.push({ check, isPassed: failure === null, ...found });
    if (failure !== null) return { results, failure: labFailureOf(checks, learner, check, failure) };
  }
  return { results, failure: null };
}

/** The cases of a check, and its early random ones. */
function search(check: Check, learner: Learner): Outcome {
  // The result must not depend on whether other checks have run in the same job.
  learner.entropy = createRandom("crypto");
  const outcome = check.search(learner);
  const { early, text } = check.seeds ?? usualSeeds;
  if (outcome.failure !== null || early === 0) return outcome;
  const failure = firstFailingSeed(check, learner, 1, early);
  const summary = failure?.found ?? `${outcome.summary}, and in ${grouped(early)} ${text}`;
  return failure === null ? { ...outcome, summary } : { summary, failure };
}

function labFailureOf(checks: Checks, learner: Learner, check: CheckName, failure: Failure): LabFailure {
  return { ...diagnose(checkOf(checks, check), learner, failure), check };
}

/**
 * Tries the late random cases of the checks that have `passed`, and adds them to their summaries.
 *
 * @param round 0 for the verdict. Each other round has as many cases, with other seeds.
 */
export function trySeeds(checks: Checks, bundle: Bundle, passed: readonly CheckResult[], round = 0): Grade | Mistake {
  return withLearner(bundle, (learner) => {
    const results: CheckResult[] = [];
    for (const result of passed) {
      const { check: name } = result;
      const check = checkOf(checks, name);
      const { early, late, text } = check.seeds ?? usualSeeds;
      const failure = firstFailingSeed(check, learner, 1 + early + round * late, late);
      if (failure !== null) {
        results.push({ check: name, isPassed: false, summary: failure.found });
        return { results, failure: labFailureOf(checks, learner, name, failure) };
      }
      const more = `, and in ${grouped(late)} ${early === 0 ? text : "more"}`;
      results.push(check.trySeed === undefined ? result : { ...result, summary: result.summary + more });
    }
    return { results, failure: null };
  });
}

function firstFailingSeed({ trySeed }: Check, learner: Learner, first: number, seeds: number): Failure | null {
  for (let tried = 0; trySeed !== undefined && tried < seeds; tried += 1) {
    beat();
    const failure = trySeed(learner, first + tried);
    if (failure !== null) return failure;
  }
  return null;
}

/** Throws if this judge lacks the check. */
export function checkOf(checks: Checks, name: CheckName): Check {
  const check = checks[name];
  if (check === undefined) throw new RangeError(`The check "${name}" runs only in a terminal.`);
  return withSafetyNet(check);
}
