/** Runs experiments of the event log in the simulator. */

import { parseBench } from "../../../../hardware/bench.ts";
import { lawful } from "../../../../sim/laws.ts";
import { mutantNamed } from "../../../../sim/mutants.ts";
import type { ConcludedRun } from "../../analysis/conclude.ts";
import { simulateAndConclude } from "../../analysis/whole-run.ts";
import { parseExperiment } from "../../experiment.ts";

/** With a mutant, the run continues after a broken invariant, so that clients observe the damage. */
export function run(text: string, { boards = 5, seed = 1, mutant = "" } = {}): ConcludedRun {
  const [experiment, bench] = [parseExperiment(text, "mine.yaml"), parseBench(`boards: ${boards}`, "bench.yaml")];
  const settings = { seed, laws: mutantNamed(mutant)?.laws ?? lawful, showsDamage: mutant !== "" };
  return simulateAndConclude(experiment, bench, settings);
}

export function figureOf({ services }: ConcludedRun, name: string): number {
  return Number(services.flatMap(({ figures = [] }) => figures).find((each) => each.name === name)?.value);
}
