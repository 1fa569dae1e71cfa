/** Reduces a failing seed to the few faults that it needs, by delta debugging (Zeller and Hildebrandt, 2002). */

import type { Laws } from "../../sim/laws.ts";
import { readyBenches } from "./benches.ts";
import { describeFaults } from "./describe-fault.ts";
import { drawScenario, firstStartUs } from "./scenario.ts";
import { type Failure, runSeed } from "./seed-run.ts";

/** The smallest set of faults found with which the seed still fails; not minimal if the search was stopped. */
export type Shrunk = {
  /** The numbers of the remaining faults (from 1), as for `runSeed`. */
  readonly faultNumbers: readonly number[];
  /** Their descriptions. */
  readonly faults: readonly string[];
  /** The failure that they cause, detected by the same check as the original one. */
  readonly failure: Failure;
};

/** How the caller follows and stops a series of runs. */
export type Supervision = {
  readonly shouldContinue?: () => boolean;
  /** Called before each run. `shrinks` is the failure that a trial run shrinks. */
  readonly onRun?: (seed: number, shrinks: Failure | null) => void;
};

/** The limit on trial runs, each at most as long as the original. */
const runsMax = 150;

/**
 * Leaves out faults as long as the same check still fails. The seed remains the same, but a run without a fault takes
 * another course from there on, so every step has to be tried. Stops when `shouldContinue` returns `false`.
 */
export function shrink(
  seed: number,
  failure: Failure,
  { laws, shouldContinue = () => true, onRun }: { readonly laws?: Laws } & Supervision,
): Shrunk {
  const scenario = drawScenario(seed, readyBenches());
  let runs = 0;
  let best: { readonly faults: readonly number[]; readonly failure: Failure } = {
    faults: scenario.experiment.faults.map(({ line }) => line),
    failure,
  };

  /** Runs the seed with only these faults, and keeps them if it still fails. */
  function stillFails(faults: readonly number[]): boolean {
    if (runs >= runsMax || !shouldContinue()) return false;
    runs += 1;
    onRun?.(seed, failure);
    const result = runSeed(seed, { onlyFaults: faults, ...(laws === undefined ? {} : { laws }) });
    if (result.failure?.by !== failure.by) return false;
    best = { faults, failure: result.failure };
    return true;
  }

  // Faults that begin after the failure cannot have caused it.
  const begun = scenario.experiment.faults.filter(
    (fault) => firstStartUs(fault) <= (failure.atUs ?? Number.POSITIVE_INFINITY),
  );
  if (begun.length < best.faults.length) stillFails(begun.map(({ line }) => line));

  let size = Math.ceil(best.faults.length / 2);
  while (size >= 1) {
    const before = best.faults.length;
    // Leave out late faults first, as this changes less of what leads to the failure.
    for (let place = best.faults.length - size; place > -size; place -= size) {
      const { faults } = best;
      const start = Math.max(place, 0);
      stillFails([...faults.slice(0, start), ...faults.slice(place + size)]);
    }
    // Stop when no single fault can be left out.
    if (size > 1) size = Math.ceil(size / 2);
    else if (best.faults.length === before) break;
  }
  return { faultNumbers: best.faults, faults: describeFaults(scenario, best.faults), failure: best.failure };
}
