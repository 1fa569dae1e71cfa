/** Reads the benches and experiments that only stories use. Addresses may name them, but no menu lists them. */

import { readdirSync, readFileSync } from "node:fs";
import { parseBench } from "../../../hardware/bench.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import type { Experiment } from "../../experiment/model.ts";

export function readUnlisted() {
  return { benches: readAll("benches", parseBench), experiments: readAll("experiments", parseQuiet) };
}

function readAll<Parsed>(name: string, parse: (text: string, file: string) => Parsed): readonly Parsed[] {
  const folder = new URL(`${name}/`, import.meta.url);
  return readdirSync(folder).map((file) => parse(readFileSync(new URL(file, folder), "utf8"), file));
}

/** Here a workload that states neither `clients` nor `kind` has no clients: the reader is the only one. */
function parseQuiet(text: string, file: string): Experiment {
  const experiment = parseExperiment(text, file);
  return /\b(clients|kind):/.test(text)
    ? experiment
    : { ...experiment, workload: { ...experiment.workload, clients: 0 } };
}
