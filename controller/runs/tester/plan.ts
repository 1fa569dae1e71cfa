/** Decides what `adrift test` runs: which program, where, and with which settings. */

import { resolve } from "node:path";
import type { TextFile } from "../../base/built-in.ts";
import type { ExitStatus, Shell } from "../../base/shell.ts";
import { type NodeBench, requireCables } from "../../tester/plan/find-bench.ts";
import type { Workload } from "../../tester/plan/workloads/workload.ts";
import { findCommand, goSourceIn, isModule } from "../../tester/programs/find-program.ts";
import { courseRaftIn } from "../../tester/programs/mit/build.ts";
import type { NodeProgramGiven, TestPlan } from "../../tester/test-plan.ts";
import type { ProgramWords } from "./on-boards.ts";
import { nodesOf, settingsOf } from "./settings.ts";
import { stagePlanOf } from "./stage.ts";
import type { TestOptions } from "./test-options.ts";

/** The plan for a program on any kind of bench; or the exit status, if the command has run in a network namespace. */
export async function planFor(
  shell: Shell,
  bench: NodeBench,
  given: ProgramWords,
  planOf: (program: NodeProgramGiven) => TestPlan,
): Promise<TestPlan | { readonly ended: ExitStatus }> {
  const { words, bin, folder } = given;
  if (shell.err.isTerminal && (courseRaftIn(words, folder) ?? goSourceIn(bin, words, folder)) !== null)
    shell.err.write("Building the program. The first time, Go needs about a minute for that.\n");
  if (bench.kind === "simulated") return planOf(findProgram(given));
  const { planOnBoards } = await import("./on-boards.ts");
  return planOnBoards(shell, bench, given, planOf);
}

/**
 * Whether boards give the nodes a network. HTTP servers always need one, and the simulator has its own for them.
 *
 * @param isAsked Whether the options or the experiment ask for it.
 * @throws {UserError} if the bench cannot give it to this kind of program
 */
export function getsNetwork(workload: Workload, bench: NodeBench, isAsked: boolean): boolean {
  if (workload.http !== undefined) return bench.kind !== "simulated";
  if (isAsked) requireCables(bench);
  return isAsked;
}

/** What to run for these options. */
export function planOf(
  program: NodeProgramGiven,
  workload: Workload,
  options: TestOptions,
  bench: TextFile | null,
  nodes = nodesOf(options),
): TestPlan {
  const settings = settingsOf(workload, options, bench, nodes);
  return {
    settings,
    demands: { ...settings, availability: options.availability ?? null },
    program,
    firstSeed: options.seed ?? 1,
    runs: options.runs,
    isReal: options.real === true,
    stage: stagePlanOf(options, settings.bench, program),
  };
}

/** The program in the arguments, or in `--bin`. */
export function findProgram({ words, bin, folder, isHttp }: ProgramWords): NodeProgramGiven {
  if (isHttp || bin !== undefined || !isModule(words, folder)) {
    return { kind: "command", command: findCommand(bin, words, folder) };
  }
  const [file = ""] = words;
  return { kind: "file", path: resolve(folder, file), name: file, folder };
}
