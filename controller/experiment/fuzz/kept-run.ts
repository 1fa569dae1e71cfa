/** What determines the shrunk run of a seed, so that it can be stored, and repeated by the simulator in the page. */

import type { Replication } from "../../../hardware/model.ts";
import { defaultExpectations } from "../file/workload.ts";
import type { RunSource } from "../run-result.ts";
import { drawScenario, type Scenario } from "./scenario.ts";
import { withFaults } from "./seed-run.ts";

/** The scenario of a stored run: only the faults that were left after shrinking, a name, and promises. */
export function keptScenario(
  seed: number,
  { mutant, onlyFaults }: Omit<Extract<RunSource, { readonly kind: "fuzz" }>, "kind">,
  replication: Replication | undefined,
): Scenario {
  const scenario = withFaults(drawScenario(seed, replication), onlyFaults);
  const name = mutant === null ? `seed-${seed}` : `${mutant}-seed-${seed}`;
  return {
    ...scenario,
    experiment: { ...scenario.experiment, name, expect: defaultExpectations(scenario.experiment.workload) },
  };
}
