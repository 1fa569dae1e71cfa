/** `adrift test`: runs a workload on a learner's nodes, and prints the verdict. */

import { type ExitStatus, type Shell, UserError } from "../../base/shell.ts";
import { JunitFile } from "../../runs/junit-file.ts";
import { findWorkload, workloadNameOf } from "../../runs/tester/find-workload.ts";
import { nodeNamesOf } from "../../runs/tester/node-names.ts";
import { getsNetwork, planFor, planOf } from "../../runs/tester/plan.ts";
import { seriesPlanOf } from "../../runs/tester/series-plan.ts";
import { nodesOf } from "../../runs/tester/settings.ts";
import type { TestOptions } from "../../runs/tester/test-options.ts";
import { findNodeBench } from "../../tester/plan/find-bench.ts";
import { courseRaftIn } from "../../tester/programs/mit/build.ts";
import { runPlan } from "./run-plan.ts";
import { checkStrayOptions } from "./stray-options.ts";

/** What the parser knows beside the values. `flags` are the names of all options. */
type CommandLine = {
  readonly flags: readonly string[];
  /** A given option that no stage accepts. */
  readonly notForStages?: string | undefined;
  isGiven(option: keyof TestOptions): boolean;
};

/** Tests the program in `words`, or in `--bin`, and stores the last run. */
export async function test(
  shell: Shell,
  words: readonly string[],
  given: TestOptions,
  { flags, isGiven, notForStages }: CommandLine,
): Promise<ExitStatus> {
  for (const warning of checkStrayOptions(words, flags)) shell.err.write(`${warning}\n`);
  if (notForStages !== undefined && courseRaftIn(words, shell.folder) !== null)
    throw new UserError(
      `A Raft of MIT's course runs in stages, which choose their own faults. Leave out ${notForStages}.`,
    );
  const { testCount, junit: junitPath, network, yes, ...others } = given;
  const junit = JunitFile.open(shell.folder, junitPath);
  const chosen = { ...others, runs: testCount ?? given.runs, nodeNames: nodeNamesOf(given, shell.folder) };
  const found = findNodeBench(chosen.bench, nodesOf(chosen), shell.folder);
  const bench = found.file;
  const workload = await findWorkload(chosen, shell);
  const options: TestOptions = getsNetwork(workload, found, network === true) ? { ...chosen, network: true } : chosen;
  const isHttp = workload.http !== undefined;
  const plan = await planFor(shell, found, { words, bin: options.bin, folder: shell.folder, isHttp }, (program) =>
    planOf(program, workload, options, bench, found.nodes),
  );
  if ("ended" in plan) return plan.ended;
  const name = workloadNameOf(options);
  const { json = false, logStderr: showsErrors = false } = options;
  const showsMessages = { send: options.logNetSend === true, recv: options.logNetRecv === true };
  const series = seriesPlanOf({ options, folder: shell.folder, bench, nodes: found.nodes }, isGiven);
  return runPlan(
    shell,
    { ...plan, mayShrink: options.model !== undefined, series },
    {
      name,
      workload: name,
      words,
      options,
      bench,
      json,
      junit,
      hasConsent: yes === true,
      showsErrors,
      showsMessages,
    },
  );
}
