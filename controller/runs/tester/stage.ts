/** `adrift test --stage`: its plan, and how its last run is repeated. */

import type { Bench } from "../../../hardware/model.ts";
import { commandText } from "../../base/command-text.ts";
import { adrift } from "../../base/invocation.ts";
import { UserError } from "../../base/shell.ts";
import { meshBench } from "../../tester/plan/node-bench.ts";
import { stageNames } from "../../tester/plan/stage-names.ts";
import type { RecordedRun } from "../../tester/run/result.ts";
import type { StagePlan } from "../../tester/stages/stage-runs.ts";
import type { NodeProgramGiven } from "../../tester/test-plan.ts";
import type { TestOptions } from "./test-options.ts";

/** `undefined` without `--stage`, except for a Raft of MIT's course. @throws {UserError} for options that do not fit together */
export function stagePlanOf(options: TestOptions, { boards }: Bench, program: NodeProgramGiven): StagePlan | undefined {
  const { stage, schedule, workload, seed: firstSeed = 1, runs } = options;
  const courseRaft = program.kind === "command" ? program.command.courseRaft : undefined;
  if (stage === undefined && schedule !== undefined)
    throw new UserError("--schedule needs --stage, as in: --stage split --schedule cut:A,elect:B");
  if (stage === undefined && courseRaft === undefined) return undefined;
  if (stage === "snapshot" && courseRaft?.whyNoSnapshots != null)
    throw new UserError(`The stage snapshot cannot run, because ${courseRaft.whyNoSnapshots}.`);
  if (workload !== "lin-kv") throw new UserError(`A stage has the workload lin-kv, not ${workload}. Leave out -w.`);
  const hasNodes = (options.nodeCount ?? options.nodeNames) !== undefined;
  const nodes = hasNodes ? boards.map((board) => board.name) : undefined;
  return { name: stage ?? stageNames[0], isFirstOfAll: stage === undefined, schedule, firstSeed, runs, nodes };
}

/** For a run of a stage: the options with which `adrift replay` repeats it, and the command for users. */
export function repetitionOf({ stage, nodes }: RecordedRun, words: readonly string[], given: Partial<TestOptions>) {
  if (stage === undefined) return null;
  const { stage: name, schedule, seed, nodeCount } = stage.stageCase;
  const isNamed = meshBench(nodeCount).boards.some((board, place) => board.name !== nodes[place]);
  const command = commandText([
    ...["test", "--stage", name, "--schedule", schedule, "--seed", String(seed)],
    ...(isNamed ? ["--nodes", nodes.join(",")] : ["--node-count", String(nodeCount)]),
    ...(given.real === true ? ["--real"] : []),
    ...(given.bin === undefined ? [] : ["--bin", given.bin]),
    ...(words.length === 0 ? [] : ["--", ...words]),
  ]);
  return { options: { ...given, stage: name, schedule, nodeNames: nodes }, command: `${adrift} ${command}` };
}
