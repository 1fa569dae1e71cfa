/** Wraps a learner's experiment in a script, so that the judge can run it like code. */

import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { readTextFile, TextFileError } from "../../../device/board/text-file.ts";
import { parseBench, YamlFileError } from "../../../hardware/bench.ts";
import { unknownName } from "../../../hardware/suggestion.ts";
import { formatDurationUs } from "../../../sim/kernel/duration.ts";
import { builtInBench, builtInBenchNames, defaultBench } from "../../base/built-in.ts";
import { capitalized } from "../../base/words.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { problems } from "../../experiment/feasibility/problems.ts";
import { hasProgram } from "../../experiment/programs/program-experiment.ts";
import type { LearnersExperiment, SecondRun } from "../labs/03-cut-the-leaders-cable/learners-experiment.ts";
import { readServerExperiment, realRunsFile, type ServerExperiment } from "../labs/20-the-real-thing/real-servers.ts";
import type { Bundle, Mistake } from "./learner.ts";

/** The name of the file with a `SecondRun`. */
export const secondRunFile = "second-run.json";

/** Keeps the experiment short, so that each save gets quick feedback. */
const durationUsMax = 30_000_000;

const tooLong = {
  problem: `In this lab, an experiment lasts at most ${formatDurationUs(durationUsMax)}.`,
  place: null,
};

/** Whether a learner's file is an experiment, and not code. */
export function isExperiment(file: string): boolean {
  return file.endsWith(".yaml");
}

/** Reads an experiment, its bench, and its run on a real bench. */
export function bundleExperiment(folder: string, file: string): Bundle | Mistake {
  try {
    const text = readTextFile(join(folder, file));
    if (hasProgram(text)) return bundleServerExperiment(text, file, join(folder, dirname(file)));
    const experiment = parseExperiment(text, file);
    const name = experiment.bench ?? defaultBench;
    const benchFile = builtInBench(name);
    if (benchFile === null) {
      return { problem: capitalized(unknownName("built-in bench", name, builtInBenchNames())), place: null };
    }
    if (experiment.durationUs > durationUsMax) return tooLong;
    const bench = parseBench(benchFile.text, benchFile.name);
    const [problem] = problems(experiment, bench, "simulated");
    if (problem !== undefined) return { problem: problem.message, place: `${file}:${problem.line}` };
    const secondRun = readSecondRun(join(folder, dirname(file), secondRunFile), text);
    return scriptOf({ file: basename(file), experiment, bench, secondRun });
  } catch (error) {
    if (error instanceof TextFileError) return { problem: `${file}: ${error.reason}`, place: null };
    const [first] = error instanceof YamlFileError ? error.problems : [];
    if (first === undefined) throw error;
    return { problem: first.message, place: `${file}:${first.line}` };
  }
}

function bundleServerExperiment(text: string, file: string, folder: string): Bundle | Mistake {
  const runsPath = join(folder, realRunsFile);
  const read = readServerExperiment(text, file, existsSync(runsPath) ? JSON.parse(readFileSync(runsPath, "utf8")) : []);
  if ("problem" in read) return read;
  return read.imitation.durationUs > durationUsMax ? tooLong : scriptOf(read);
}

function scriptOf(exported: LearnersExperiment | ServerExperiment): Bundle {
  return { code: `module.exports = ${JSON.stringify(exported)};`, map: withoutLines };
}

/** An empty source map: the script has no code that could throw. */
const withoutLines = JSON.stringify({ version: 3, sources: [], names: [], mappings: "" });

/** A run of an earlier version of the experiment does not count. */
function readSecondRun(path: string, text: string): SecondRun | null {
  if (!existsSync(path)) return null;
  const run: SecondRun = JSON.parse(readFileSync(path, "utf8"));
  return run.text === text ? run : null;
}
