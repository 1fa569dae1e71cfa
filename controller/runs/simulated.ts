/** Runs an experiment on a simulated bench, shows its progress, and stops on Ctrl-C. */

import type { Mutant } from "../../sim/laws.ts";
import { createProgressBar } from "../base/progress.ts";
import type { Shell } from "../base/shell.ts";
import { Chronicler } from "../experiment/analysis/chronicler.ts";
import { type ConcludedRun, concludeRun } from "../experiment/analysis/conclude.ts";
import { type Repeat, traceRule } from "../experiment/analysis/trace-rule.ts";
import type { RunEvent, SimulatedRun } from "../experiment/run-result.ts";
import { services } from "../experiment/services/services.ts";
import type { SimulationSettings } from "../experiment/session.ts";
import { simulateBySeconds } from "../experiment/simulate.ts";
import type { Prepared } from "./prepare.ts";
import { type FinishedRun, openRunFolder, storeRun } from "./store.ts";

/** An experiment to simulate. With a mutant, the run continues until a client observes a wrong answer. */
export type Simulation = Prepared & {
  readonly settings: SimulationSettings & { readonly seed: number };
  readonly mutant?: Mutant | undefined;
};

/** How often the simulation yields, so that progress is shown and Ctrl-C is handled. */
const yieldEveryMs = 40;

/** Runs a simulation to its end, to Ctrl-C, or to `stopUs`, where the original run was interrupted. */
export async function simulateWithProgress(
  { experiment, bench, settings, mutant }: Pick<Simulation, "experiment" | "bench" | "settings" | "mutant">,
  shell: Shell,
  onEvent: (event: RunEvent) => void,
  stopUs: number | null = null,
): Promise<SimulatedRun> {
  const interruption = shell.noteInterruption();
  const bar = createProgressBar(shell.err, experiment.name);
  let virtualUs = 0;
  const shouldContinue = (atUs: number, scheduleUs: number): boolean => {
    virtualUs = scheduleUs;
    return !interruption.isRequested && (stopUs === null || atUs < stopUs);
  };
  const damage = mutant === undefined ? {} : { laws: mutant.laws, showsDamage: true };
  const simulation = simulateBySeconds(experiment, bench, { ...settings, ...damage, onEvent, shouldContinue });
  let yieldedMs = performance.now();
  for (;;) {
    const next = simulation.next();
    if (next.done === true) {
      bar.clear();
      return next.value;
    }
    if (performance.now() - yieldedMs < yieldEveryMs) continue;
    const doneSeconds = Math.round(virtualUs / 1_000_000);
    bar.show(
      virtualUs / experiment.durationUs,
      `${doneSeconds} of ${experiment.durationUs / 1_000_000} virtual seconds`,
    );
    await new Promise((resolve) => setImmediate(resolve));
    yieldedMs = performance.now();
  }
}

/** Adds the mutant's decision that led to a run's failure. Ctrl-C ends the search. */
export async function withBrokenRule(
  concluded: ConcludedRun<SimulatedRun>,
  repeat: Repeat,
  shell: Shell,
): Promise<ConcludedRun<SimulatedRun>> {
  const interruption = shell.noteInterruption();
  const search = traceRule(concluded, repeat);
  while (!interruption.isRequested) {
    const next = search.next();
    if (next.done === true) return next.value;
    await new Promise((resolve) => setImmediate(resolve));
  }
  return concluded;
}

/** Runs a simulation, judges the run and stores it in a new folder under `runs/`. */
export async function simulateAndStore(simulation: Simulation, shell: Shell): Promise<FinishedRun<SimulatedRun>> {
  const startedAt = new Date();
  const { experiment, bench, settings, mutant } = simulation;
  const folder = openRunFolder(simulation, startedAt, shell);
  const chronicler = new Chronicler(bench, services);
  const run = await simulateWithProgress(simulation, shell, (event) => {
    chronicler.add(event);
    folder?.addEvent(event);
  });
  const judged = concludeRun(experiment, bench, run, chronicler);
  const repeat = mutant && { mutant, createSettings: () => ({ ...settings, showsDamage: true }) };
  const concluded = repeat === undefined ? judged : await withBrokenRule(judged, repeat, shell);
  if (folder === null) return { concluded, folder };
  const source = { kind: "experiment", ...(mutant === undefined ? {} : { mutant: mutant.name }) } as const;
  const ending = { folder, concluded, files: simulation, source, seed: settings.seed, startedAt, shell };
  return { concluded, folder: storeRun(ending) };
}
