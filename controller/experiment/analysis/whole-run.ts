/** Concludes a run in one call. These are apart from `conclude.ts`, because the page loads services only when it needs them. */

import type { Bench } from "../../../hardware/model.ts";
import type { Experiment } from "../model.ts";
import type { RunEvent, RunResult, SimulatedRun } from "../run-result.ts";
import { services } from "../services/services.ts";
import { type SimulateOptions, simulate } from "../simulate.ts";
import { Chronicler } from "./chronicler.ts";
import { type ConcludedRun, concludeRun } from "./conclude.ts";

/** Simulates an experiment, and judges the run. */
export function simulateAndConclude(
  experiment: Experiment,
  bench: Bench,
  settings: Omit<SimulateOptions, "onEvent">,
): ConcludedRun<SimulatedRun> {
  const chronicler = new Chronicler(bench, services);
  const run = simulate(experiment, bench, { ...settings, onEvent: (event) => chronicler.add(event) });
  return concludeRun(experiment, bench, run, chronicler);
}

/** Judges a run from its recorded events. */
export function concludeFromEvents<Run extends RunResult>(
  experiment: Experiment,
  bench: Bench,
  run: Run,
  events: Iterable<RunEvent>,
): ConcludedRun<Run> {
  const chronicler = new Chronicler(bench, services);
  for (const event of events) chronicler.add(event);
  return concludeRun(experiment, bench, run, chronicler);
}
