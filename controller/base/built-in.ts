/** The experiments and benches included in the package. */

import { readdirSync, readFileSync } from "node:fs";
import type { Origin } from "../../hardware/yaml-file.ts";

/** The text of a file, and its name for messages. */
export type TextFile = Origin & { readonly name: string; readonly text: string };

/** The built-in bench for users who name none. */
export const defaultBench = "five-boards";

const experimentFolder = new URL("../experiment/built-in/", import.meta.url);
const simulatedFolder = new URL("../experiment/simulated/", import.meta.url);
const benchFolder = new URL("../../hardware/benches/", import.meta.url);

/** The names of the built-in experiments for every kind of bench, sorted. */
export function builtInExperimentNames(): readonly string[] {
  return namesIn(experimentFolder);
}

/** The names of the experiments for simulated benches only, sorted: they need exact timing or delayed messages. */
export function simulatedExperimentNames(): readonly string[] {
  return namesIn(simulatedFolder);
}

/** The names of the built-in benches, sorted. */
export function builtInBenchNames(): readonly string[] {
  return namesIn(benchFolder);
}

/** A built-in experiment of either kind; `null` if the name is unknown. */
export function builtInExperiment(name: string): TextFile | null {
  return (
    builtInFile(experimentFolder, builtInExperimentNames(), name) ??
    builtInFile(simulatedFolder, simulatedExperimentNames(), name)
  );
}

/** A built-in bench; `null` if the name is unknown. */
export function builtInBench(name: string): TextFile | null {
  return builtInFile(benchFolder, builtInBenchNames(), name);
}

function namesIn(folder: URL): readonly string[] {
  const files = readdirSync(folder).filter((file) => file.endsWith(".yaml"));
  return files.map((file) => file.slice(0, -".yaml".length)).sort();
}

function builtInFile(folder: URL, names: readonly string[], name: string): TextFile | null {
  if (!names.includes(name)) return null;
  const file = `${name}.yaml`;
  return { name: file, text: readFileSync(new URL(file, folder), "utf8") };
}
