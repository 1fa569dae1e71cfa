/** Executes the runs of a test, once its program is known to need virtual or real time. */

import { runAllStages } from "./all-stages.ts";
import { drawnKinds } from "./plan/faults/nemesis.ts";
import type { StageName } from "./plan/stage-names.ts";
import { voiding } from "./programs/doubt.ts";
import { commandInStage } from "./programs/mit/build.ts";
import { runBeforeEach } from "./programs/outside/before-each.ts";
import { measureRun } from "./report/costs.ts";
import type { ReportedRun } from "./report/figures.ts";
import { measureBaseline } from "./run/baseline-run.ts";
import { type ExecuteRun, executeRun, type NodeProgram, type RunTools } from "./run/execute.ts";
import type { RecordedRun } from "./run/result.ts";
import { comparison, isErratic, runAside, runSeed, type SeedParts, shrinkRun } from "./seeds/seed-run.ts";
import { runSeries } from "./seeds/series.ts";
import type { RunSize } from "./shrink/variant.ts";
import type { ShrinkParts } from "./shrink/variant-runs.ts";
import { runStage } from "./stages/stage-runs.ts";
import type { TestPlan, TestWatcher } from "./test-plan.ts";
import { reachedFaults } from "./verdict/fault-reach.ts";
import { kindsTried } from "./verdict/faults.ts";
import { judgeRun, type RunDemands } from "./verdict/judge.ts";

/** Runs the seeds or the stage on this machine. */
export function runHere(
  plan: TestPlan,
  program: NodeProgram,
  realTime: string | null,
  watcher: TestWatcher,
  tools: RunTools,
): Promise<ReportedRun> {
  const { stage, series, demands, firstSeed } = plan;
  const runOne: ExecuteRun = (settings, given) => executeRun(settings, program, given);
  const parts = { ...seedPartsOf(plan, runOne, watcher, tools), isInProcess: program.kind === "module" };
  if (series !== undefined && realTime === null) {
    const settings = { ...plan.settings, isRealTime: false, onMessage: watcher.onMessage };
    // A reset would disturb the runs in other lanes.
    const workers = settings.backing?.beforeEach == null ? series.workers : undefined;
    return runSeries({ ...series, workers }, { ...parts, settings, program, firstSeed, watcher });
  }
  if (stage === undefined) return runSeeds(plan, parts, realTime, watcher);
  const runNamed = async (name: StageName): Promise<ReportedRun> => {
    const staged =
      program.kind === "command" ? { ...program, command: commandInStage(program.command, name) } : program;
    const { run, runs, again } = await runStage({ ...stage, name }, staged, tools, watcher);
    const { result, judged, story, stageCase } = run;
    const costs = measureRun(result, demands.workload);
    return { result, judged, story, costs, seed: stageCase.seed, runs, realTime, ...comparison(result, again) };
  };
  if (stage.isFirstOfAll !== true || program.kind !== "command") return runNamed(stage.name);
  return runAllStages(program.command, runNamed, watcher);
}

/** Shows only in the journal of a run on boards. */
const killed = { interrupted: true, doubts: [voiding("The test was killed before its verdict, or is still running.")] };

/** What runs each seed with `execute`, after a reset. */
export function seedPartsOf(plan: TestPlan, execute: ExecuteRun, watcher: TestWatcher, tools: RunTools) {
  const { demands, mayShrink = false } = plan;
  const runOne: ExecuteRun = async (settings, given) => {
    await reset(plan, given);
    return execute(settings, given);
  };
  const onShrinking = (share: number, smallest: RunSize) => watcher.onShrinking?.(share, smallest);
  return { runOne, tools, demands, mayShrink, onShrinking };
}

/** Runs one seed after the other, with the same settings. */
export async function runSeeds(
  plan: TestPlan,
  parts: SeedParts & Omit<ShrinkParts, "settings">,
  realTime: string | null,
  watcher: TestWatcher,
): Promise<ReportedRun> {
  const { demands, firstSeed, runs } = plan;
  // A run in virtual time must follow from its seed alone.
  const tried = realTime !== null && runs > 1 ? new Map<string, number>() : undefined;
  const timed = { ...plan.settings, isRealTime: realTime !== null };
  const baseline = await measureBaseline(timed, (calm) => runAside(calm, parts));
  const reached = new Set<string>();
  const hasRandomFaults = drawnKinds(timed).length > 0 && timed.swarm === undefined;
  const forgoesSeries = realTime === null && demands.workload.isUserDefined === true && hasRandomFaults;
  for (let number = 1; ; number += 1) {
    watcher.onRun(number, runs);
    const seed = firstSeed + number - 1;
    const settings = { ...timed, baseline, seed, tried, reachedBefore: [...reached] };
    const openJournal = () =>
      watcher.openJournal?.(
        { ...withoutRecords(demands, seed, killed), realTime, runs: number },
        parts.tools.logFolder,
      );
    const first = await runSeed(
      { ...settings, onMessage: watcher.onMessage },
      { isFirst: number === 1, isLast: number === runs },
      { ...parts, tools: { ...parts.tools, openJournal } },
    );
    const run = await shrinkRun(first, { ...parts, settings });
    const measured = (): ReportedRun => ({
      ...run,
      runs: number,
      realTime,
      costs: measureRun(run.result, demands.workload),
      ...(plan.series !== undefined && { isOnlyRun: true }),
      ...(forgoesSeries && { forgoesSeries }),
    });
    if (number === runs || run.judged.verdict !== "valid" || isErratic(run)) return measured();
    watcher.onPassed?.(measured());
    if (realTime !== null) for (const kind of kindsTried({ faults: reachedFaults(run.result) })) reached.add(kind);
  }
}

/** A run that has recorded nothing. */
export function withoutRecords(demands: RunDemands, seed: number, ending: Partial<RecordedRun>): ReportedRun {
  const result: RecordedRun = {
    nodes: [],
    beganAtUs: null,
    calls: [],
    unsentRequests: 0,
    events: [],
    faults: [],
    failure: null,
    interrupted: false,
    lagUs: 0,
    fingerprint: "",
    ...ending,
  };
  const costs = measureRun(result, demands.workload);
  const judged = judgeRun(result, demands);
  return { result, judged, costs, seed, runs: 1, realTime: null, difference: null };
}

/** Runs the command of `--before-each`, if there is one. */
export async function reset({ settings, program }: TestPlan, { cleanup, watcher }: RunTools): Promise<void> {
  const text = settings.backing?.beforeEach ?? null;
  const { folder } = program.kind === "command" ? program.command : program;
  if (text !== null) await runBeforeEach({ text, folder }, cleanup, watcher.isInterrupted);
}
