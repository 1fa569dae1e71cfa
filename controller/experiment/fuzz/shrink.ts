/** Reduces a failing seed to the few faults that it needs, by delta debugging (Zeller and Hildebrandt, 2002). */

import type { Replication } from "../../../hardware/model.ts";
import { runHostileSeed, runSchedule } from "../../../sim/hostile/run.ts";
import { transcribe } from "../../../sim/hostile/transcript.ts";
import type { Laws } from "../../../sim/laws.ts";
import { describeFaults } from "./describe-fault.ts";
import { failureOf, withSteps } from "./hostile-seed.ts";
import { drawScenario, firstStartUs } from "./scenario.ts";
import { isHostileSeed } from "./seed.ts";
import { type Failure, runSeed } from "./seed-run.ts";

/** The smallest set of faults found with which the seed still fails; not minimal if the search was stopped. */
export type Shrunk = {
  /** The numbers of the remaining faults (from 1), as for `runSeed`; for a hostile seed, of its steps. */
  readonly faultNumbers: readonly number[];
  /** Their descriptions. */
  readonly faults: readonly string[];
  /** The failure that they cause, detected by the same check as the original one. */
  readonly failure: Failure;
};

/** How the caller follows and stops a series of runs. */
export type Supervision = {
  readonly shouldContinue?: () => boolean;
  /** Called before each run. `shrinks` is the failure that the run tries to shrink. */
  readonly onRun?: (seed: number, shrinks: Failure | null) => void;
};

/** What the boards of a seed run. */
type Boards = { readonly laws: Laws; readonly replication: Replication };

/** A failing run whose faults can be left out. */
type Shrinkable = {
  /** The numbers of all faults, and of those that began before the failure. */
  readonly numbers: readonly number[];
  readonly begun: readonly number[];
  /** The limit on runs. */
  readonly runsMax: number;
  readonly run: (numbers: readonly number[]) => Failure | null;
  readonly describe: (numbers: readonly number[]) => readonly string[];
};

/**
 * Leaves out faults as long as the same check still fails. The seed remains the same, but a run without a fault takes
 * another course from there on, so every step has to be tried. Stops when `shouldContinue` returns `false`.
 */
export function shrink(
  seed: number,
  failure: Failure,
  { shouldContinue = () => true, onRun, ...boards }: Boards & Supervision,
): Shrunk {
  onRun?.(seed, failure);
  const subject = isHostileSeed(seed) ? shrinkableSchedule(seed, boards) : shrinkableScenario(seed, failure, boards);
  let runs = 0;
  let best = { faults: subject.numbers, failure };

  /** Runs the seed with only these faults, and keeps them if it still fails. */
  function stillFails(faults: readonly number[]): void {
    if (runs >= subject.runsMax || !shouldContinue()) return;
    runs += 1;
    onRun?.(seed, failure);
    const found = subject.run(faults);
    if (found?.by === failure.by) best = { faults, failure: found };
  }

  if (subject.begun.length < best.faults.length) stillFails(subject.begun);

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
  return { faultNumbers: best.faults, faults: subject.describe(best.faults), failure: best.failure };
}

function shrinkableScenario(seed: number, { atUs }: Failure, { laws, replication }: Boards): Shrinkable {
  const scenario = drawScenario(seed);
  const { faults } = scenario.experiment;
  const begun = faults.filter((fault) => firstStartUs(fault) <= (atUs ?? Number.POSITIVE_INFINITY));
  return {
    numbers: faults.map(({ line }) => line),
    begun: begun.map(({ line }) => line),
    runsMax: 150,
    run: (onlyFaults) => runSeed(seed, { onlyFaults, laws, replication }).failure,
    describe: (numbers) => describeFaults(scenario, numbers),
  };
}

function shrinkableSchedule(seed: number, { laws, replication }: Boards): Shrinkable {
  const schedule = runHostileSeed(seed, laws.rules, replication).last;
  const numbers = schedule.steps.map((_, place) => place + 1);
  return {
    numbers,
    begun: numbers,
    // A run takes about a millisecond.
    runsMax: 20_000,
    run: (kept) => failureOf(runSchedule(withSteps(schedule, kept), laws.rules)),
    describe: (kept) => transcribe(withSteps(schedule, kept), laws.rules).inputs,
  };
}
