/**
 * Runs the checks of a lab, up to the first that fails. A verdict is `grade`, and then round 0 of `trySeeds`. Neither depends
 * on the time or the machine, so the page, the terminal and a teacher's grading agree.
 */

import type { Json } from "../../device/json.ts";
import { createRandom } from "../../device/random.ts";
import { grouped } from "../base/words.ts";
import { type Check, type Failure, type Outcome, outcomeOf, usualSeeds } from "./check.ts";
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

type SeedRange = { readonly first: number; readonly count: number; readonly text: string };

/** Grades code. The check of `earlier` replays that case first: if it still fails, as is likely, the check does not search. */
export function grade(
  checks: Checks,
  bundle: Bundle,
  names: readonly CheckName[],
  earlier: EarlierFailure | null,
): Grade | Mistake {
  return runChecks(checks, bundle, names, (check, learner, at) => {
    const repeated = earlier !== null && earlier.check === names[at] ? repeatEarlier(check, learner, earlier) : null;
    if (repeated !== null) return { ...outcomeOf(repeated), isRepeated: true };
    // The result must not depend on whether other checks have run in the same job.
    learner.entropy = createRandom("crypto");
    const outcome = check.search(learner);
    const { early, text } = check.seeds ?? usualSeeds;
    return outcome.failure === null ? withSeeds(outcome, check, learner, { first: 1, count: early, text }) : outcome;
  });
}

/** Another release may have stored the case, in a form that the check cannot read. It is only a shortcut, so the search follows. */
function repeatEarlier(check: Check, learner: Learner, { again }: EarlierFailure): Failure | null {
  try {
    return check.repeat(learner, again);
  } catch {
    return null;
  }
}

/**
 * Tries the late random cases of the checks that have `passed`, and adds them to their summaries.
 *
 * @param round 0 for the verdict. Each other round has as many cases, with other seeds.
 */
export function trySeeds(checks: Checks, bundle: Bundle, passed: readonly CheckResult[], round = 0): Grade | Mistake {
  const names = passed.map(({ check }) => check);
  return runChecks(checks, bundle, names, (check, learner, at) => {
    const { early, late, text } = check.seeds ?? usualSeeds;
    const seeds = { first: 1 + early + round * late, count: late, text: early === 0 ? text : "more" };
    return withSeeds({ summary: "", ...passed[at], failure: null }, check, learner, seeds);
  });
}

/** Loads code, and calls `run` for each check up to the first that fails. Returns the learner's mistake if there is one. */
function runChecks(
  checks: Checks,
  bundle: Bundle,
  names: readonly CheckName[],
  run: (check: Check, learner: Learner, at: number) => Outcome & Pick<Grade, "isRepeated">,
): Grade | Mistake {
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
  const results: CheckResult[] = [];
  for (const [at, name] of names.entries()) {
    const check = checkOf(checks, name);
    const { failure, isRepeated, ...found } = run(check, learner, at);
    const timeout = learner.timeout();
    if (timeout !== null) return timeout;
    results.push({ check: name, isPassed: failure === null, ...found });
    if (failure === null) continue;
    const diagnosed = { ...diagnose(check, learner, failure), check: name };
    return findAsync(bundle) ?? { results, failure: diagnosed, ...(isRepeated && { isRepeated }) };
  }
  return { results, failure: null };
}

/** The first failure among some random cases, or else what has `passed`, with those cases in its summary. */
function withSeeds(passed: Outcome, { trySeed }: Check, learner: Learner, { first, count, text }: SeedRange): Outcome {
  if (trySeed === undefined || count === 0) return passed;
  for (let tried = 0; tried < count; tried += 1) {
    beat();
    const failure = trySeed(learner, first + tried);
    if (failure !== null) return outcomeOf(failure);
  }
  return { ...passed, summary: `${passed.summary}, and in ${grouped(count)} ${text}` };
}

/** Throws if this judge lacks the check. */
export function checkOf(checks: Checks, name: CheckName): Check {
  const check = checks[name];
  if (check === undefined) throw new RangeError(`The check "${name}" runs only in a terminal.`);
  return withSafetyNet(check);
}
