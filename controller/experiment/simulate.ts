/** Runs an experiment on a simulated bench, from its beginning to its end. */

import type { Bench } from "../../hardware/model.ts";
import type { Experiment } from "./model.ts";
import { allParts } from "./parts.ts";
import type { SimulatedRun } from "./run-result.ts";
import { Session, type SimulationSettings } from "./session.ts";

/** Settings of a run from its beginning to its end. */
export type SimulateOptions = SimulationSettings & {
  /** Called regularly with the virtual time and the position in the schedule; returning `false` stops the run. */
  readonly shouldContinue?: (atUs: number, scheduleUs: number) => boolean;
};

/**
 * Runs an experiment until its end or the first broken invariant. If the experiment expects wrong answers, it
 * continues after broken invariants, as these alone are not wrong answers. Finally heals the bench (or a random
 * sufficient part of it) and demands liveness. The same arguments always give an identical run.
 */
export function simulate(experiment: Experiment, bench: Bench, settings: SimulateOptions): SimulatedRun {
  const seconds = simulateBySeconds(experiment, bench, settings);
  for (;;) {
    const next = seconds.next();
    if (next.done === true) return next.value;
  }
}

/** The same as a generator that yields after each second of virtual time, so that the caller can do other work. */
export function* simulateBySeconds(
  experiment: Experiment,
  bench: Bench,
  { shouldContinue = () => true, ...settings }: SimulateOptions,
): Generator<void, SimulatedRun, void> {
  const session = new Session(experiment, bench, settings, allParts);
  while (session.isRunning) {
    yield;
    if (!shouldContinue(session.nowUs, session.progressUs)) return session.interrupt();
    session.advance();
  }
  return session.finish();
}
