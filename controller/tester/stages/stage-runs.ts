/** Runs a stage of a learner's Raft: its cases up to the first failure, and then the search for a smaller one. */

import type { Program } from "../../../device/node/index.ts";
import type { MessageLog, Witness } from "../../../sim/nodes/nodes.ts";
import type { StageName } from "../plan/stage-names.ts";
import type { StageCase } from "../plan/stage-schedule.ts";
import { withGuard } from "../programs/modules/guard.ts";
import { Transcript } from "../programs/process/transcript.ts";
import type { DirectedSettings } from "../run/director.ts";
import { runGuarded } from "../run/driver.ts";
import { executeRun, type NodeProgram, type RunTools } from "../run/execute.ts";
import { type NodeLogs, readLogs, restoreLogs } from "../run/node-logs.ts";
import { isVoid, type RecordedRun } from "../run/result.ts";
import { judgeRun } from "../verdict/judge.ts";
import { withDecisiveDelay, withDelayCaveat } from "./delays.ts";
import { runInProcess, stageSettings } from "./in-process.ts";
import { casesOfStage, drawnCase } from "./schedules/plots.ts";
import { casesForThreads } from "./schedules/threads.ts";
import { type Search, type SearchResult, type Shrinking, type StageRun, search } from "./search.ts";

/** A stage, and what the user has fixed of its cases. */
export type StagePlan = {
  readonly name: StageName;
  /** Whether the later stages follow, up to the first that fails. */
  readonly isFirstOfAll?: boolean;
  /** Default: as many nodes as each schedule needs. */
  readonly nodes: readonly string[] | undefined;
  /** Replaces the stage's own schedules, and is not shrunk. */
  readonly schedule: string | undefined;
  readonly firstSeed: number;
  /** The seeds for `schedule`; without one, 1 more than the random schedules after the stage's own. */
  readonly runs: number;
  /** The case of an earlier failure, which runs before all others. */
  readonly earlier?: StageCase | undefined;
  /** Receives the transcript of the run that is returned. */
  readonly onTranscript?: (transcript: Transcript) => void;
  /** Creates the witness of each run. `repeated` is the earlier run that this one repeats, if any. */
  readonly createWitness?: (isRealTime: boolean, repeated?: StageRun) => Witness;
};

/** Follows the runs of a stage. */
export type StageWatcher = { onRun(run: number, of: number): void; readonly onMessage?: MessageLog | undefined };

const usualNodeCount = 3;
/** The time for a failing run and the attempts to shrink it. None begins that would probably end later. */
const shrinkMsMax = { virtual: 20_000, real: 60_000 };

/** Runs a stage. In virtual time, the run that it returns is repeated unless that is costly, and `again` is the result. */
export async function runStage(
  plan: StagePlan,
  program: NodeProgram,
  tools: RunTools,
  watcher: StageWatcher,
): Promise<SearchResult & { readonly again: RecordedRun | null }> {
  const isRealTime = program.kind === "command" && !program.keepsTurns;
  const folder = tools.logFolder;
  const logsOf = new WeakMap<StageRun, NodeLogs>();
  const transcripts = new WeakMap<StageRun, Transcript>();
  const runCase = async (stageCase: StageCase, onMessage?: MessageLog, repeated?: StageRun): Promise<StageRun> => {
    restoreLogs(folder, []);
    const settings = {
      ...stageSettings(stageCase, isRealTime, plan.nodes),
      onMessage,
      ...(plan.createWitness && { witness: plan.createWitness(isRealTime, repeated) }),
    };
    const transcript = plan.onTranscript && new Transcript();
    const result = await (program.kind === "module"
      ? runModule(settings, program.program, tools)
      : executeRun(settings, program, { ...tools, transcript }));
    const run = { stageCase, result, judged: judgeRun(result, { ...settings, availability: null }) };
    if (transcript !== undefined) transcripts.set(run, transcript);
    logsOf.set(run, readLogs(folder));
    return run;
  };
  const cases = casesOf(plan, isRealTime);
  let shrinkEndMs: number | null = null;
  let lastRunMs = 0;
  const mayContinue = () => {
    shrinkEndMs ??= performance.now() - lastRunMs + shrinkMsMax[isRealTime ? "real" : "virtual"];
    return plan.schedule === undefined && performance.now() + lastRunMs < shrinkEndMs && !tools.watcher.isInterrupted();
  };
  const runAll = async <Result>(searching: Search<Result>): Promise<Result> => {
    let next = searching.next();
    for (let number = 1; next.done !== true; number += 1) {
      if (shrinkEndMs === null) watcher.onRun(number, Math.max(number, cases.length));
      const startedMs = performance.now();
      const run = await runCase(next.value, isRealTime ? watcher.onMessage : undefined);
      lastRunMs = performance.now() - startedMs;
      next = searching.next(run);
    }
    return next.value;
  };
  const { run, runs } = await runAll(
    searchAllCases(plan, cases, { mayUseFewerNodes: plan.nodes === undefined, mayContinue }),
  );
  const explained = await runAll(withDecisiveDelay(run, () => !tools.watcher.isInterrupted()));
  const { interrupted, isCostly = false } = run.result;
  const isCutShort = interrupted || isVoid(run.result) || (run.judged.verdict === "invalid" && isCostly);
  const again = isRealTime || isCutShort ? null : await runCase(run.stageCase, watcher.onMessage, run);
  restoreLogs(folder, logsOf.get(run) ?? []);
  plan.onTranscript?.(transcripts.get(run) ?? new Transcript());
  return { run: withDelayCaveat(explained), runs, again: again?.result ?? null };
}

/** Only a run shows whether the program has threads, and whether they can be delayed. That decides the cases after the first. */
function* searchAllCases(plan: StagePlan, cases: readonly StageCase[], shrinking: Shrinking): Search<SearchResult> {
  const isOwn = plan.schedule === undefined;
  const first = yield* search(cases.slice(0, 1), shrinking, isOwn);
  const { result, judged } = first.run;
  const choices = { firstSeed: plan.firstSeed, nodeCount: plan.nodes?.length, canDelay: result.delays !== undefined };
  const isAdapted = result.hasThreads === true && isOwn;
  const others = isAdapted ? casesForThreads(plan.name, cases.slice(1), choices) : cases.slice(1);
  if (judged.verdict !== "valid" || others.length === 0) return first;
  const { run, runs } = yield* search(others, shrinking, isOwn);
  return { run, runs: first.runs + runs };
}

/** A run in real time takes many seconds, so a stage is brief there. */
function casesOf(
  { name: stage, nodes, schedule, firstSeed, runs, earlier }: StagePlan,
  isRealTime: boolean,
): readonly StageCase[] {
  const seeds = Array.from({ length: runs }, (_, run) => firstSeed + run);
  if (schedule !== undefined) {
    return seeds.map((seed) => ({ stage, seed, nodeCount: nodes?.length ?? usualNodeCount, schedule }));
  }
  return [
    ...(earlier === undefined ? [] : [earlier]),
    ...casesOfStage(stage, { firstSeed, nodeCount: nodes?.length, isBrief: isRealTime }),
    ...seeds.slice(1).map((seed) => drawnCase(stage, seed, nodes?.length)),
  ];
}

/** Runs a program as the labs do, so that a case has the same result in both. */
async function runModule(settings: DirectedSettings, program: Program, { watcher }: RunTools): Promise<RecordedRun> {
  // Signals are handled between turns of the event loop.
  await new Promise((resolve) => setImmediate(resolve));
  watcher.onProgress(0);
  let interrupted = watcher.isInterrupted();
  const result = await withGuard((guard) =>
    runInProcess(settings, program, (advance, run) => {
      if (!runGuarded(guard, run, advance)) interrupted = true;
    }),
  );
  return { ...result, interrupted };
}
