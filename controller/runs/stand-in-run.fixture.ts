/** Stores a run of a bench that behaves like a real one, in virtual time. */

import { join } from "node:path";
import { parseBench } from "../../hardware/bench.ts";
import { runInRealTime } from "../bench/run.ts";
import { createStandIn } from "../bench/stand-in-bench.fixture.ts";
import { concludeFromEvents } from "../experiment/analysis/whole-run.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { RunFolder } from "./run-folder.ts";
import { type RunInputs, storeRun } from "./store.ts";

/** @param folder The folder that contains `runs/`. */
export async function storeStandInRun({ benchFile, experimentFile }: RunInputs, folder: string) {
  const experiment = parseExperiment(experimentFile.text, experimentFile.name);
  const bench = parseBench(benchFile.text, benchFile.name);
  const { time, passUntilSettled, bench: running } = createStandIn(experiment, bench);
  const settings = { seed: 1, time, isInterrupted: () => false };
  const { run, events } = await passUntilSettled(runInRealTime(experiment, running, settings));
  const startedAt = new Date("2026-03-04T05:06:07Z");
  const files = { bench: benchFile, experiment: experimentFile };
  const runFolder = new RunFolder({ runs: join(folder, "runs"), name: experiment.name, startedAt, ...files });
  for (const event of events) runFolder.addEvent(event);
  const concluded = concludeFromEvents(experiment, bench, run, events);
  const err = { write: () => undefined, isTerminal: false, isColoured: false, isClosed: false, columns: 100 };
  const shell = { commandLine: `adrift run ${experimentFile.name}`, err };
  const source = { kind: "experiment" } as const;
  storeRun({ folder: runFolder, concluded, files: { benchFile, experimentFile }, source, seed: 1, startedAt, shell });
  return { path: runFolder.path, concluded };
}
