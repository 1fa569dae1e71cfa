/** `adrift run` for an experiment with a learner's own nodes. */

import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { YamlFileError } from "../../../hardware/bench.ts";
import { adrift } from "../../base/invocation.ts";
import { painter } from "../../base/paint.ts";
import type { TextFile } from "../../base/ready.ts";
import { type ExitStatus, type Shell, UserError } from "../../base/shell.ts";
import { asOneLine } from "../../base/terminal.ts";
import { problems } from "../../experiment/feasibility/problems.ts";
import { withNames } from "../../experiment/file/target.ts";
import { adapterKind } from "../../experiment/programs/adapter-kinds.ts";
import { type ProgramExperiment, parseProgramExperiment } from "../../experiment/programs/program-experiment.ts";
import type { JunitFile } from "../../runs/junit-file.ts";
import { findWorkload, workloadNameOf } from "../../runs/trial/find-workload.ts";
import { workloadSettingsOf } from "../../runs/trial/settings.ts";
import { kindsTried } from "../../tester/analysis/trial-faults.ts";
import { benchOfNodes, findNodeBench, requireCables } from "../../tester/find-bench.ts";
import type { NodeProgramGiven, TrialPlan } from "../../tester/trials.ts";
import { nodeFaultKinds } from "../../tester/workload/trial-result.ts";
import type { Workload } from "../../tester/workload/workload.ts";
import type { RunOptions } from "../options.ts";
import { nodeNamesOf } from "../../runs/trial/node-names.ts";
import { runPlan } from "./run-plan.ts";
import { planFor } from "./test.ts";

const randomSeedMax = 1_000_000;

/** Runs the experiment. The program's path is relative to the experiment file. */
export async function runProgramFile(
  shell: Shell,
  file: TextFile,
  options: RunOptions,
  junit: JunitFile | null,
): Promise<ExitStatus> {
  refuseOptions(options);
  const experiment = parseProgramExperiment(file.text, file.name);
  const bench = findNodeBench(options.bench, nodesIn(experiment), shell.folder, experiment.bench);
  if (experiment.network !== undefined) requireCables(bench);
  const folder = resolve(shell.folder, dirname(file.name), experiment.folder ?? "");
  if (!existsSync(folder)) throw new UserError(`${file.name}: there is no folder ${folder}. Correct "folder".`);
  const seed = options.seed ?? experiment.seed ?? randomInt(1, randomSeedMax);
  const placed = bench.nodes === null ? { ...experiment, nodeCount: null, nodeNames: undefined } : experiment;
  const workload = await findWorkload(experiment, { ...shell, folder });
  const plan = await planFor(shell, bench, { words: experiment.program, folder }, (program) =>
    planOfFile(placed, file.name, bench.file, program, workload, seed),
  );
  if ("ended" in plan) return plan.ended;
  const { name, description, program: words } = experiment;
  if (options.json !== true) {
    const title = painter(shell.out.isColoured)("bold", name);
    shell.out.write(`${title}, seed ${seed}\n${description === "" ? "" : `${asOneLine(description)}\n`}\n`);
  }
  return runPlan(shell, plan, {
    name,
    workload: workloadNameOf(experiment),
    words,
    options: {},
    json: options.json === true,
    junit,
    showsErrors: false,
    experiment: { file, folder: relative(shell.folder, folder) },
    bench: bench.file,
  });
}

function refuseOptions({ mutant, dryRun, open, replication }: RunOptions): void {
  if (replication !== undefined)
    throw new UserError("--replication is a setting of Adrift's Raft, but this experiment runs your own nodes.");
  if (mutant !== undefined)
    throw new UserError("--mutant breaks a rule of Raft, but this experiment runs your own nodes.");
  if (dryRun === true) throw new UserError("--dry-run is for cuts on a rack, but this experiment runs your own nodes.");
  if (open === true) throw new UserError(`Leave out --open: "${adrift} open latest" shows this run when it has ended.`);
}

/**
 * What to run for an experiment.
 *
 * @param benchFile `null` for a cable between every two nodes.
 * @throws {YamlFileError} if the bench does not support a fault
 */
export function planOfFile(
  experiment: ProgramExperiment,
  fileName: string,
  benchFile: TextFile | null,
  program: NodeProgramGiven,
  workload: Workload,
  seed: number,
): TrialPlan {
  const bench = benchOfNodes(benchFile, nodesIn(experiment));
  const { recorded } = experiment;
  const stranger = recorded?.leaders?.find(({ node }) => bench.boards.every(({ name }) => name !== node));
  if (stranger)
    throw new UserError(`${fileName}: "leaders" names ${stranger.node}, which is not a node. Remove that line.`);
  // Targets are parsed in lower case, but the names of nodes may have capitals.
  const spelling = new Map([...bench.boards, ...bench.cables].map(({ name }) => [name.toLowerCase(), name]));
  const respelt = (name: string): string => spelling.get(name) ?? name;
  const faults = experiment.faults.map((each) => ({ ...each, fault: withNames(each.fault, respelt) }));
  const found = problems({ faults }, bench, "simulated");
  if (found.length > 0) {
    throw new YamlFileError(found.map(({ line, message }) => ({ file: fileName, line, column: 1, message })));
  }
  const settings: TrialPlan["settings"] = {
    workload,
    workloadSettings: workloadSettingsOf(recorded),
    bench,
    clientCount: experiment.clients ?? bench.boards.length,
    durationUs: experiment.durationUs,
    requestsPerSecond: experiment.operationsPerSecond,
    latency: { meanMs: experiment.latencyUs / 1_000, distribution: recorded?.latencyDist ?? "constant" },
    faults: [],
    scheduled: faults,
    recorded,
    faultIntervalUs: 0,
    network: experiment.network,
  };
  // As in `--nemesis`, an overlap may leave a fault without effect, but each kind must happen.
  const wanted = recorded === undefined ? [] : faults.map(({ fault }) => fault);
  const kinds = kindsTried({ faults: wanted });
  const ofAdapters = new Set(wanted.flatMap((fault) => (fault.kind === "adapter" ? adapterKind(fault.name) : [])));
  const asked = [...nodeFaultKinds.filter((kind) => kinds.has(kind)), ...ofAdapters];
  const demands = { ...settings, faults: asked, availability: recorded?.availability ?? null };
  return { settings, demands, program, firstSeed: seed, runs: 1, isReal: recorded?.real === true };
}

function nodesIn({ nodeCount, nodeNames }: ProgramExperiment): number | readonly string[] | null {
  return (nodeNames && nodeNamesOf({ nodes: nodeNames }, "")) ?? nodeCount;
}
