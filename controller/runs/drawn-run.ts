/** Stored runs of campaigns. Each version of Adrift may draw another scenario from a seed. */

import { asWritable, formatExperiment } from "../experiment/file/format.ts";
import type { SimulatedRecord } from "../experiment/run-result.ts";
import { keptScenario } from "../fuzz/kept-run.ts";
import type { KeptRun } from "./run-folder.ts";

/** Whether a run is of a campaign, and its seed now gives another scenario than that in its files. */
export function isDrawnDifferently({ record, experiment }: KeptRun<SimulatedRecord>): boolean {
  if (record.source.kind !== "fuzz") return false;
  const drawn = keptScenario(record.seed, record.source);
  return drawn.bench.name !== record.bench || !experiment.text.endsWith(formatExperiment(asWritable(drawn.experiment)));
}
