/** Where the search for a failing run of a mutant starts. */

import type { Bench } from "../../../../hardware/model.ts";
import type { Experiment } from "../../../experiment/model.ts";
import type { Conditions } from "../../../experiment/session.ts";
import type { FailureKind, RunDescription } from "../../worker/protocol.ts";

/** A run that failed when `npm run page:failing-starts` last ran. After a change of the core, a later seed fails. */
export type FailingStart = {
  readonly mutant: string;
  readonly shows: FailureKind;
  readonly bench: string;
  readonly seed: number;
  /** The name of a built-in experiment, or a shrunk one of a campaign. That is stored whole, as campaigns may draw others. */
  readonly experiment: string | Experiment;
  readonly conditions?: Conditions;
};

/** The built-in benches and experiments. */
export type Offered = { readonly benches: readonly Bench[]; readonly experiments: readonly Experiment[] };

/** @throws {Error} if its bench or experiment is not among the built-in ones. */
export function runOf(start: FailingStart, embedded: Offered): RunDescription {
  const { mutant, seed, conditions } = start;
  const bench = embedded.benches.find(({ name }) => name === start.bench);
  const experiment =
    typeof start.experiment === "string"
      ? embedded.experiments.find(({ name }) => name === start.experiment)
      : start.experiment;
  if (bench === undefined || experiment === undefined) throw new Error(`The page lacks the run for ${mutant}.`);
  return { bench, experiment, seed, mutant, acts: [], ...(conditions && { conditions }) };
}
