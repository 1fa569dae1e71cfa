/** `adrift test`: runs a workload on a learner's nodes, and prints the verdict. */

import { resolve } from "node:path";
import type { TextFile } from "../../base/ready.ts";
import type { ExitStatus, Shell } from "../../base/shell.ts";
import { JunitFile } from "../../runs/junit-file.ts";
import { findWorkload, workloadNameOf } from "../../runs/trial/find-workload.ts";
import type { ProgramWords } from "../../runs/trial/on-boards.ts";
import { nodesOf, settingsOf } from "../../runs/trial/settings.ts";
import type { TestOptions } from "../../runs/trial/test-options.ts";
import { findNodeBench, type NodeBench, requireCables } from "../../tester/find-bench.ts";
import { findCommand, isModule } from "../../tester/program/find-program.ts";
import type { NodeProgramGiven, TrialPlan } from "../../tester/trials.ts";
import type { Workload } from "../../tester/workload/workload.ts";
import { nodeNamesOf } from "../../runs/trial/node-names.ts";
import { runPlan } from "./run-plan.ts";
import { stagePlanOf } from "../../runs/trial/stage.ts";
import { checkStrayOptions } from "./stray-options.ts";

/** Tests the program in `words`, or in `--bin`, and stores the last run. @param flags The names of all options */
export async function test(
  shell: Shell,
  words: readonly string[],
  given: TestOptions,
  flags: readonly string[],
): Promise<ExitStatus> {
  for (const warning of checkStrayOptions(words, flags)) shell.err.write(`${warning}\n`);
  const { testCount, junit: junitPath, ...others } = given;
  const junit = JunitFile.open(shell.folder, junitPath);
  const options = { ...others, runs: testCount ?? given.runs, nodeNames: nodeNamesOf(given, shell.folder) };
  const found = findNodeBench(options.bench, nodesOf(options), shell.folder);
  if (options.network === true) requireCables(found);
  const bench = found.file;
  const workload = await findWorkload(options, shell);
  const plan = await planFor(shell, found, { words, bin: options.bin, folder: shell.folder }, (program) =>
    planOf(program, workload, options, bench, found.nodes),
  );
  if ("ended" in plan) return plan.ended;
  const name = workloadNameOf(options);
  const { json = false, logStderr: showsErrors = false } = options;
  const showsMessages = { send: options.logNetSend === true, recv: options.logNetRecv === true };
  return runPlan(shell, plan, {
    name,
    workload: name,
    words,
    options,
    bench,
    json,
    junit,
    showsErrors,
    showsMessages,
  });
}

/** The plan for a program on any kind of bench; or the exit status, if the command has run in a network namespace. */
export async function planFor(
  shell: Shell,
  bench: NodeBench,
  given: ProgramWords,
  planOf: (program: NodeProgramGiven) => TrialPlan,
): Promise<TrialPlan | { readonly ended: ExitStatus }> {
  if (bench.kind === "simulated") return planOf(findProgram(given.folder, given.words, given.bin));
  const { planOnBoards } = await import("../../runs/trial/on-boards.ts");
  return planOnBoards(shell, bench, given, planOf);
}

/** What to run for these options. */
export function planOf(
  program: NodeProgramGiven,
  workload: Workload,
  options: TestOptions,
  bench: TextFile | null,
  nodes = nodesOf(options),
): TrialPlan {
  const settings = settingsOf(workload, options, bench, nodes);
  return {
    settings,
    demands: { ...settings, availability: options.availability ?? null },
    program,
    firstSeed: options.seed ?? 1,
    runs: options.runs,
    isReal: options.real === true,
    stage: stagePlanOf(options, settings.bench),
  };
}

/** The program in the arguments, or in `--bin`. */
export function findProgram(folder: string, words: readonly string[], bin: string | undefined): NodeProgramGiven {
  if (bin !== undefined || !isModule(words, folder)) {
    return { kind: "command", command: findCommand(bin, words, folder) };
  }
  const [file = ""] = words;
  return { kind: "file", path: resolve(folder, file), name: file, folder };
}
