/** Repeats a stored run of the simulator, and compares both byte for byte. */

import type { Shell } from "../base/shell.ts";
import { runSeed } from "../experiment/fuzz/seed-run.ts";
import type { RunEvent, SimulatedRecord, SimulatedRun } from "../experiment/run-result.ts";
import { Comparison, type Difference } from "./comparison.ts";
import { isDrawnDifferently } from "./drawn-run.ts";
import { findMutant } from "./mutant.ts";
import { prepare } from "./prepare.ts";
import { runFiles } from "./run-files.ts";
import { simulateWithProgress } from "./simulated.ts";
import type { StoredExperiment } from "./stored-run.ts";

/** A repeated run. After an interruption, nothing is compared. */
export type Repetition = {
  readonly run: SimulatedRun;
  readonly differences: readonly Difference[];
  readonly isSame: boolean;
  readonly isInterrupted: boolean;
};

/** Repeats the run, and compares its history, its events and its fingerprint with the stored ones. */
export async function repeatAndCompare(kept: StoredExperiment<SimulatedRecord>, shell: Shell): Promise<Repetition> {
  const events = new Comparison(runFiles.events, kept.events);
  const run = await repeat(kept, shell, (event) => events.add(JSON.stringify(event)));
  const history = new Comparison(runFiles.history, kept.history);
  for (const event of run.history) history.add(JSON.stringify(event));
  // The stored run may have been stopped, too: then its repetition ends at the same time.
  const isInterrupted = run.interrupted && shell.noteInterruption().isRequested;
  const differences = isInterrupted ? [] : [...history.finish(), ...events.finish()];
  const isSame = differences.length === 0 && run.fingerprint === kept.record.fingerprint;
  return { run, differences, isSame, isInterrupted };
}

/** Repeats the run, up to the interruption if it was interrupted. Never runs another scenario than that in its files. */
export function repeat(
  kept: StoredExperiment<SimulatedRecord>,
  shell: Shell,
  onEvent: (event: RunEvent) => void,
): Promise<SimulatedRun> {
  const { source, seed, interrupted, virtualUs, replication } = kept.record;
  if (source.kind === "fuzz" && !isDrawnDifferently(kept)) {
    const { onlyFaults, mutant } = source;
    const laws = mutant === null ? {} : { laws: findMutant(mutant).laws };
    return Promise.resolve(runSeed(seed, { onlyFaults, replication, onEvent, ...laws }).run);
  }
  const { experiment, bench } = prepare(kept.experiment, "simulated", () => kept.bench, { replication });
  const mutant = typeof source.mutant === "string" ? findMutant(source.mutant) : undefined;
  const simulation = { experiment, bench, settings: { seed }, mutant };
  return simulateWithProgress(simulation, shell, onEvent, interrupted ? virtualUs : null);
}
