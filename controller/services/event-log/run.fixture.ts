/** Runs experiments of the event log in the simulator. */

import { parseBench } from "../../../hardware/bench.ts";
import { lawful } from "../../../sim/laws.ts";
import { mutantNamed } from "../../../sim/mutants.ts";
import { Chronicler } from "../../analysis/chronicler.ts";
import { type ConcludedRun, concludeRun } from "../../analysis/conclude.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { simulate } from "../../experiment/simulate.ts";
import { services } from "../services.ts";

/** With a mutant, the run continues after a broken invariant, so that clients observe the damage. */
export function run(text: string, { boards = 5, seed = 1, mutant = "" } = {}): ConcludedRun {
  const [experiment, bench] = [parseExperiment(text, "mine.yaml"), parseBench(`boards: ${boards}`, "bench.yaml")];
  const chronicler = new Chronicler(bench, services);
  const settings = { seed, laws: mutantNamed(mutant)?.laws ?? lawful, showsDamage: mutant !== "" };
  const result = simulate(experiment, bench, { ...settings, onEvent: (event) => chronicler.add(event) });
  return concludeRun(experiment, bench, result, chronicler);
}

export function figureOf({ services }: ConcludedRun, name: string): number {
  return Number(services.flatMap(({ figures = [] }) => figures).find((each) => each.name === name)?.value);
}
