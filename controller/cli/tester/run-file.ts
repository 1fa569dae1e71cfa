/** `adrift run` for an experiment with a learner's own nodes. */

import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import type { TextFile } from "../../base/built-in.ts";
import { adrift } from "../../base/invocation.ts";
import { painter } from "../../base/paint.ts";
import { type ExitStatus, type Shell, UserError } from "../../base/shell.ts";
import { asOneLine } from "../../base/terminal.ts";
import { parseProgramExperiment } from "../../experiment/programs/program-experiment.ts";
import type { JunitFile } from "../../runs/junit-file.ts";
import { Restorer } from "../../runs/secrets/restore.ts";
import { nodesIn, planOfFile } from "../../runs/tester/file-plan.ts";
import { findWorkload, workloadNameOf } from "../../runs/tester/find-workload.ts";
import { getsNetwork, planFor } from "../../runs/tester/plan.ts";
import { findNodeBench } from "../../tester/plan/find-bench.ts";
import type { RunOptions } from "../options.ts";
import { runPlan } from "./run-plan.ts";

const randomSeedMax = 1_000_000;

/** Runs the experiment. The program's path is relative to the experiment file. */
export async function runProgramFile(
  shell: Shell,
  file: TextFile,
  options: RunOptions,
  junit: JunitFile | null,
): Promise<ExitStatus> {
  refuseOptions(options);
  const written = parseProgramExperiment(file.text, file.name);
  const folder = resolve(shell.folder, dirname(file.name), written.folder ?? "");
  const experiment = new Restorer({ folders: [shell.folder, folder], commands: [written.program] }).require(written);
  const bench = findNodeBench(options.bench, nodesIn(experiment), shell.folder, experiment.bench);
  if (!existsSync(folder)) throw new UserError(`${file.name}: there is no folder ${folder}. Correct "folder".`);
  const seed = options.seed ?? experiment.seed ?? randomInt(1, randomSeedMax);
  const workload = await findWorkload(experiment, { ...shell, folder });
  const { network, ...others } = experiment;
  const placed = {
    ...others,
    ...(bench.nodes === null && { nodeCount: null, nodeNames: undefined }),
    ...(getsNetwork(workload, bench, network !== undefined) && { network: network ?? {} }),
  };
  const isHttp = workload.http !== undefined;
  const plan = await planFor(shell, bench, { words: experiment.program, folder, isHttp }, (program) =>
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
    hasConsent: options.yes === true,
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
