/** Wraps a learner's experiment in a script, so that the judge can run it like code. */

import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { FileTooLargeError, readTextFile } from "../../device/board/text-file.ts";
import { parseBench, YamlFileError } from "../../hardware/bench.ts";
import { unknownName } from "../../hardware/suggestion.ts";
import { formatDurationUs } from "../../sim/kernel/duration.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { problems } from "../experiment/feasibility/problems.ts";
import { hasProgram, parseProgramExperiment } from "../experiment/program-experiment.ts";
import { defaultBench, readyBench, readyBenchNames } from "../ready.ts";
import { capitalized } from "../words.ts";
import type { Bundle, Mistake } from "./learner.ts";
import type { LearnersExperiment, SecondRun } from "./learners-experiment.ts";
import { realRunsFile, type ServerExperiment } from "./real-servers.ts";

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
    if (hasProgram(text)) return bundleServerExperiment(text, file, join(folder, dirname(file), realRunsFile));
    const experiment = parseExperiment(text, file);
    const name = experiment.bench ?? defaultBench;
    const benchFile = readyBench(name);
    if (benchFile === null) {
      return { problem: capitalized(unknownName("ready bench", name, readyBenchNames())), place: null };
    }
    if (experiment.durationUs > durationUsMax) return tooLong;
    const bench = parseBench(benchFile.text, benchFile.name);
    const [problem] = problems(experiment, bench, "simulated");
    if (problem !== undefined) return { problem: problem.message, place: `${file}:${problem.line}` };
    const secondRun = readSecondRun(join(folder, dirname(file), secondRunFile), text);
    const exported: LearnersExperiment = { file: basename(file), experiment, bench, secondRun };
    return { code: `module.exports = ${JSON.stringify(exported)};`, map: withoutLines };
  } catch (error) {
    if (error instanceof FileTooLargeError) return { problem: `${file}: ${error.reason}.`, place: null };
    const [first] = error instanceof YamlFileError ? error.problems : [];
    if (first === undefined) throw error;
    return { problem: first.message, place: `${file}:${first.line}` };
  }
}

/** Our cache gets the same nodes and faults as Redis, and the same rate of writes: half of Redis's requests are reads. */
function bundleServerExperiment(text: string, file: string, runsPath: string): Bundle | Mistake {
  const real = parseProgramExperiment(text, file);
  if (real.durationUs > durationUsMax) return tooLong;
  const { nodeCount, operationsPerSecond, durationUs } = real;
  if (nodeCount === null || nodeCount < 3 || nodeCount > 7 || real.program.join(" ") !== "python3 sentinel.py") {
    return { problem: 'This lab needs "program: [python3, sentinel.py]", and "nodes" from 3 to 7.', place: null };
  }
  const names = Array.from({ length: nodeCount }, (_, node) => `n${node}`);
  const bench = parseBench(`boards: [${names.join(", ")}]`, "own-nodes.yaml");
  const [problem] = problems(real, bench, "netns");
  if (problem !== undefined) return { problem: problem.message, place: `${file}:${problem.line}` };
  const rate = Math.min(Math.ceil(operationsPerSecond / 2), 500);
  const workload = `{ kind: cache, clients: ${nodeCount}, operationsPerSecond: ${rate} }`;
  const ours = parseExperiment(
    `duration: 1s\nworkload: ${workload}\nprotocols: { redis: { mode: best-effort } }`,
    file,
  );
  const faults = real.faults.map(({ fault, ...scheduled }) => {
    const isOfMaster = "target" in fault && fault.target.kind === "leader";
    return { ...scheduled, fault: isOfMaster ? { ...fault, target: { kind: "cache-leader" } as const } : fault };
  });
  const realRuns = existsSync(runsPath) ? JSON.parse(readFileSync(runsPath, "utf8")) : [];
  const exported: ServerExperiment = { text, imitation: { ...ours, durationUs, faults }, bench, realRuns };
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
