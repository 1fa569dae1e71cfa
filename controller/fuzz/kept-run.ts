/** What determines the shrunk run of a seed, so that it can be stored, and repeated by the simulator in the page. */

import type { Expectation } from "../experiment/file/expectations.ts";
import type { RunSource } from "../experiment/run-result.ts";
import { drawScenario, type Scenario } from "./scenario.ts";
import { withFaults } from "./seed-run.ts";

/** The promises that every run of a campaign must keep. */
const expect: readonly Expectation[] = [
  { promise: { kind: "linearizable" }, outcome: "kept" },
  { promise: { kind: "exactly-once" }, outcome: "kept" },
];

/** The scenario of a stored run: only the faults that were left after shrinking, a name, and promises. */
export function keptScenario(
  seed: number,
  { mutant, onlyFaults }: Omit<Extract<RunSource, { readonly kind: "fuzz" }>, "kind">,
): Scenario {
  const scenario = withFaults(drawScenario(seed), onlyFaults);
  const name = mutant === null ? `seed-${seed}` : `${mutant}-seed-${seed}`;
  return { ...scenario, experiment: { ...scenario.experiment, name, expect } };
}
