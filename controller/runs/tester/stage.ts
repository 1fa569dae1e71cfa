/** `adrift test --stage`: its plan, and how its last run is repeated. */

import type { Bench } from "../../../hardware/model.ts";
import { commandText } from "../../base/command-text.ts";
import { adrift } from "../../base/invocation.ts";
import { UserError } from "../../base/shell.ts";
import { meshBench } from "../../tester/plan/node-bench.ts";
import type { RecordedRun } from "../../tester/run/result.ts";
import type { StagePlan } from "../../tester/stages/stage-runs.ts";
import type { TestOptions } from "./test-options.ts";

/** `undefined` without `--stage`. @throws {UserError} for options that do not fit together */
export function stagePlanOf(options: TestOptions, { boards }: Bench): StagePlan | undefined {
  const { stage: name, schedule, workload, seed: firstSeed = 1, runs } = options;
  if (name === undefined) {
    if (schedule === undefined) return undefined;
    throw new UserError("--schedule needs --stage, as in: --stage split --schedule cut:A,elect:B");
  }
  if (workload !== "lin-kv") throw new UserError(`A stage has the workload lin-kv, not ${workload}. Leave out -w.`);
  const hasNodes = (options.nodeCount ?? options.nodeNames) !== undefined;
  return { name, schedule, firstSeed, runs, nodes: hasNodes ? boards.map((board) => board.name) : undefined };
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
  return { options: { ...given, schedule, nodeNames: nodes }, command: `${adrift} ${command}` };
}
