/** Runs stages on a program in this process, synchronously and without Node's modules, as the labs need. */

import type { Program } from "../../../device/node/index.ts";
import { hostOf } from "../../../sim/nodes/node-host.ts";
import { defaultConsistencyModel } from "../../check/isolation/levels.ts";
import type { RaftViolation } from "../../check/raft/violation.ts";
import { meshBench } from "../plan/node-bench.ts";
import type { StageName } from "../plan/stage-names.ts";
import type { StageCase } from "../plan/stage-schedule.ts";
import { linearizableStore } from "../plan/workloads/registers.ts";
import { NodeFailure } from "../programs/failures.ts";
import type { StoryStep } from "../report/story/raft-story.ts";
import { storyOf } from "../report/story/story.ts";
import type { DirectedSettings } from "../run/director.ts";
import type { RecordedRun } from "../run/result.ts";
import { Run } from "../run/run.ts";
import { judgeRun } from "../verdict/judge.ts";
import { StageDirector } from "./director.ts";
import { casesOfStage } from "./schedules/plots.ts";
import { propertyOf, type Search, type StageRun, search, shrink } from "./search.ts";

export { drawnCase } from "./schedules/plots.ts";

/** Why a program fails a stage. */
export type StageFailure = {
  /** Repeats the run. */
  readonly stageCase: StageCase;
  /** A `RaftProperty`, `linearizable`, or `program` for an error of the program. */
  readonly property: string;
  readonly problem: string;
  /** The rule of Figure 2 that was probably broken; `null` for an error of the program. */
  readonly rule: string | null;
  readonly story: readonly StoryStep[];
  readonly result: RecordedRun;
  readonly violation: RaftViolation | null;
};

const sliceUs = 20_000;
/** In real time, a cut that a report triggers must be quicker than the messages of the same handler. */
const realLatencyMs = 10;
const unlimited = { mayUseFewerNodes: true, mayContinue: () => true };

/** Runs the cases of a stage. A failure has the smallest schedule that was found. */
export function searchStage(program: Program, stage: StageName): { runs: number; failure: StageFailure | null } {
  const { run, runs } = runAll(program, search(casesOfStage(stage), unlimited, true));
  return { runs, failure: failureOf(run) };
}

/** Runs one case, such as that of an earlier failure or a `drawnCase`. */
export function tryCase(program: Program, stageCase: StageCase, { shrinks = false } = {}): StageFailure | null {
  const run = runCase(program, stageCase);
  return failureOf(shrinks && run.judged.verdict === "invalid" ? runAll(program, shrink(run, unlimited)) : run);
}

/** The settings of the run of a case. `names` replace `n0`, `n1`, …. */
export function stageSettings(stageCase: StageCase, isRealTime: boolean, names?: readonly string[]): DirectedSettings {
  const transactions = { keyCount: 1, writesPerKeyMax: 1, transactionLengthMax: 1 };
  return {
    workload: linearizableStore,
    workloadSettings: {
      promise: null,
      topology: "grid",
      consistencyModels: [defaultConsistencyModel],
      ...transactions,
    },
    seed: stageCase.seed,
    bench: meshBench(names ?? stageCase.nodeCount),
    clientCount: 0,
    durationUs: 0,
    requestsPerSecond: 0,
    latency: { meanMs: isRealTime ? realLatencyMs : 0, distribution: "constant" },
    faults: [],
    scheduled: [],
    faultIntervalUs: 0,
    isRealTime,
    stageCase,
    createDirector: (settings, parts) => new StageDirector(settings, stageCase, parts),
  };
}

/** Executes a run to its end. `guard` calls its argument, and may interrupt it with a `NodeFailure`. */
export function runInProcess(
  settings: DirectedSettings,
  program: Program,
  guard = (advance: () => void, _run: Run) => advance(),
): RecordedRun {
  const startProgram = hostOf(program);
  const started: string[] = [];
  const run = new Run(settings, (start) => {
    started.push(start.id);
    return startProgram(start);
  });
  const { world, load } = run;
  try {
    guard(() => {
      while (!load.isOver) {
        for (const node of started.splice(0)) run.isReady(node);
        world.runUntil(world.nowUs + sliceUs);
        run.examine();
      }
    }, run);
  } catch (error) {
    if (!(error instanceof NodeFailure)) throw error;
    return run.result(error);
  }
  return run.result(null);
}

function runCase(program: Program, stageCase: StageCase): StageRun {
  const settings = stageSettings(stageCase, false);
  const result = runInProcess(settings, program);
  return { stageCase, result, judged: judgeRun(result, { ...settings, availability: null }) };
}

function runAll<Result>(program: Program, searching: Search<Result>): Result {
  let next = searching.next();
  while (next.done !== true) next = searching.next(runCase(program, next.value));
  return next.value;
}

/** Why a run is invalid; `null` if it is not. */
export function failureOf(run: StageRun): StageFailure | null {
  const { stageCase, result, judged } = run;
  const { violation, promises } = judged;
  const broken = promises.find(({ verdict }) => verdict === "invalid");
  if (broken === undefined) return null;
  const { advice: rule, steps: story } = storyOf(run);
  const problem = violation?.problem ?? broken.reason;
  return { stageCase, property: propertyOf(judged) ?? broken.name, problem, rule, story, result, violation };
}
