/** Stored runs of campaigns. Each version of Adrift may draw another scenario from a seed. */

import { asWritable, formatExperiment } from "../experiment/file/format.ts";
import { defaultExpectations } from "../experiment/file/workload.ts";
import { keptScenario } from "../experiment/fuzz/kept-run.ts";
import type { Scenario } from "../experiment/fuzz/scenario.ts";
import type { Experiment } from "../experiment/model.ts";
import type { SimulatedRecord } from "../experiment/run-result.ts";
import type { StoredExperiment } from "./stored-run.ts";

/** The experiment for a scenario's file. With the workload of its service, the faults keep that service's targets. */
export function writtenExperiment({ experiment, service }: Scenario): Experiment {
  if (service?.workload === undefined) return asWritable(experiment);
  const workload = { ...experiment.workload, ...service.workload };
  return asWritable({ ...experiment, workload, expect: defaultExpectations(workload) });
}

/** Whether a run is of a campaign, and its seed now gives another scenario than that in its files. */
export function isDrawnDifferently({ record, experiment }: StoredExperiment<SimulatedRecord>): boolean {
  if (record.source.kind !== "fuzz") return false;
  const drawn = keptScenario(record.seed, record.source, record.replication);
  // Earlier versions wrote the file without the service's workload.
  const forms = [writtenExperiment(drawn), asWritable(drawn.experiment)];
  return drawn.bench.name !== record.bench || !forms.some((form) => experiment.text.endsWith(formatExperiment(form)));
}
