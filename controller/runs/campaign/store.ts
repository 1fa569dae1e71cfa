/** Stores the run of a seed in its own folder, like any other run, so that it can be inspected and repeated. */

import type { Replication } from "../../../hardware/model.ts";
import { transcribe } from "../../../sim/hostile/transcript.ts";
import { lawful } from "../../../sim/laws.ts";
import { mutantNamed } from "../../../sim/mutants.ts";
import { builtInBench } from "../../base/built-in.ts";
import type { Shell } from "../../base/shell.ts";
import { Chronicler } from "../../experiment/analysis/chronicler.ts";
import { concludeRun } from "../../experiment/analysis/conclude.ts";
import { formatExperiment } from "../../experiment/file/format.ts";
import { failingSchedule } from "../../experiment/fuzz/hostile-seed.ts";
import { keptScenario } from "../../experiment/fuzz/kept-run.ts";
import { isHostileSeed } from "../../experiment/fuzz/seed.ts";
import { runSeed, settingsOfSeed } from "../../experiment/fuzz/seed-run.ts";
import type { RunSource } from "../../experiment/run-result.ts";
import { services } from "../../experiment/services/services.ts";
import { writtenExperiment } from "../drawn-run.ts";
import { addPageToReport } from "../report-page.ts";
import { withBrokenRule } from "../simulated.ts";
import { openRunFolder, storeRun } from "../store.ts";
import { storeSchedule } from "../store-schedule.ts";

/** Repeats the run of a seed and stores it. Returns the folder, or `null` if it cannot be stored. */
export async function storeSeed(
  shell: Shell,
  seed: number,
  { mutant, onlyFaults }: Omit<Extract<RunSource, { readonly kind: "fuzz" }>, "kind">,
  replication: Replication,
): Promise<string | null> {
  const startedAt = new Date();
  const broken = mutantNamed(mutant ?? "");
  const laws = broken?.laws ?? lawful;
  if (isHostileSeed(seed)) {
    const schedule = failingSchedule(seed, laws, replication, onlyFaults);
    return storeSchedule({ seed, mutant, schedule, startedAt }, transcribe(schedule, laws.rules), shell);
  }
  const scenario = keptScenario(seed, { mutant, onlyFaults }, replication);
  const { bench, experiment } = scenario;
  const files = {
    experimentFile: { name: "experiment.yaml", text: `${preface}${formatExperiment(writtenExperiment(scenario))}` },
    benchFile: builtInBench(bench.name) ?? { name: "bench.yaml", text: "" },
  };
  const folder = openRunFolder({ experiment, ...files }, startedAt, shell);
  if (folder === null) return null;
  const chronicler = new Chronicler(bench, services);
  const { run } = runSeed(seed, {
    onlyFaults,
    laws,
    replication,
    onEvent: (event) => {
      chronicler.add(event);
      folder.addEvent(event);
    },
  });
  const judged = concludeRun(experiment, bench, run, chronicler);
  const repeat = broken && { mutant: broken, createSettings: () => settingsOfSeed(seed, scenario) };
  const concluded = repeat === undefined ? judged : await withBrokenRule(judged, repeat, shell);
  const source = { kind: "fuzz", mutant, onlyFaults } as const;
  const stored = storeRun({ folder, concluded, files, source, seed, startedAt, shell });
  if (stored !== null) await addPageToReport(stored, shell);
  return stored;
}

const preface = `# Generated from a seed by "adrift fuzz". The seed also decides about the network, the disks and the limits of
# consensus, which this file cannot express. "adrift replay" with this folder repeats the run exactly; this file alone runs similarly.
`;
