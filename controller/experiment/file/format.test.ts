import { describe, expect, inject, it } from "vitest";
import { builtInExperiment, builtInExperimentNames } from "../../base/built-in.ts";
import { parseExperiment } from "../experiment.ts";
import { drawScenario } from "../fuzz/scenario.ts";
import type { Experiment } from "../model.ts";
import { asWritable, formatExperiment } from "./format.ts";
import { formatWorkload } from "./workload.ts";

/** Ignores line numbers, and the drift bound without lease reads, which has no effect. */
function comparable({ faults, raft, ...rest }: Experiment) {
  const clockDriftPpmMax = raft.leaseReads ? raft.clockDriftPpmMax : null;
  return { ...rest, raft: { ...raft, clockDriftPpmMax }, faults: faults.map(({ line: _, ...fault }) => fault) };
}

describe("formatting an experiment", () => {
  it.each(builtInExperimentNames())(
    "given the built-in experiment %s, then parsing it again gives the same experiment",
    (name) => {
      const experiment = parseExperiment(builtInExperiment(name)?.text ?? "", `${name}.yaml`);
      expect(comparable(parseExperiment(formatExperiment(experiment), "again.yaml"))).toEqual(comparable(experiment));
    },
  );

  it("given random experiments, made writable, then parsing them again gives the same experiments", () => {
    const seeds = inject("isThorough") ? 200 : 40;
    for (let seed = 1; seed <= seeds; seed += 1) {
      const experiment = asWritable(drawScenario(seed).experiment);
      const again = parseExperiment(formatExperiment(experiment), "again.yaml");
      // A campaign gives a service's clients more settings than a file has keys for.
      const workload = experiment.workload.kind === undefined ? experiment.workload : again.workload;
      expect(formatWorkload(again.workload)).toEqual(formatWorkload(experiment.workload));
      expect(comparable(again)).toEqual(comparable({ ...experiment, workload }));
    }
  });
});
