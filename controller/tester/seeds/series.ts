/** The default test of a model file in virtual time: a series of short runs, on all cores. */

import { mkdtempSync } from "node:fs";
import { availableParallelism, tmpdir, totalmem } from "node:os";
import { join } from "node:path";
import { findHub } from "../plan/faults/hub.ts";
import type { TestSettings } from "../plan/settings.ts";
import { drawSeries, type Tunable } from "../plan/swarm.ts";
import { measureRun } from "../report/costs.ts";
import type { ReportedRun } from "../report/figures.ts";
import { surveyOf, warmUpUsOf } from "../run/calm-run.ts";
import type { NodeProgram } from "../run/execute.ts";
import { readLogs, restoreLogs } from "../run/node-logs.ts";
import type { ShrinkParts } from "../shrink/variant-runs.ts";
import { TestFolders } from "../world/disk/copies/test-folders.ts";
import { Dispatch, type EndedJob, type Lanes, type SeriesWatcher } from "./dispatch.ts";
import { joinRuns, judgeSeries } from "./joined-runs.ts";
import { type Job, localLane, settingsOfJob } from "./lane.ts";
import { isRepeatable, runAside, type SeedParts, type SeedRun, shrinkRun } from "./seed-run.ts";
import { WorkerLane, type WorkerPlan } from "./worker-lane.ts";

/** How a test's options shape its series. */
export type SeriesPlan = {
  readonly fixed: readonly Tunable[];
  /** Missing if all runs must be in this process. */
  readonly workers?: WorkerPlan | undefined;
};

/** What a series runs. */
export type SeriesParts = SeedParts &
  Omit<ShrinkParts, "settings"> & {
    readonly settings: TestSettings;
    readonly program: NodeProgram;
    readonly firstSeed: number;
    readonly watcher: SeriesWatcher & { readonly write?: (text: string) => void };
  };

/** A generous guess at the memory that a lane needs. */
const laneMib = { worker: 300, node: 100 } as const;
/** More would only wait for the longest run. */
const lanesMax = 8;

/** Returns the first run that fails, shrunk. Otherwise the first that is undecided, or the last, with the totals of all. */
export async function runSeries(plan: SeriesPlan, parts: SeriesParts): Promise<ReportedRun> {
  const workers = startWorkers(plan, parts);
  try {
    const jobs = await planJobs(plan, parts);
    const own = localLane(parts.settings, parts);
    const ended = await runJobs(jobs, { own, workers }, parts);
    const sharesFiles = ended.some(({ digest }) => (digest.result.outsideChanges ?? []).length > 0);
    return await conclude(ended, jobs.length, { own, workers: sharesFiles ? [] : workers }, parts);
  } finally {
    await Promise.all(workers.map((worker) => worker.end()));
  }
}

/** One lane for each core, as far as the memory allows. The runs of a program within this process are too quick to gain from them. */
function startWorkers({ workers }: SeriesPlan, { program, settings, watcher }: SeriesParts): readonly WorkerLane[] {
  if (workers === undefined || program.kind !== "command") return [];
  const memoryMib = Math.min(totalmem(), process.constrainedMemory() || Infinity) / 2 ** 20;
  const fitting = Math.floor(memoryMib / 2 / (laneMib.worker + settings.bench.boards.length * laneMib.node));
  const length = Math.min(availableParallelism(), fitting, lanesMax) - 1;
  return Array.from({ length }, () => new WorkerLane(workers, program, (text) => watcher.write?.(text)));
}

async function planJobs({ fixed }: SeriesPlan, parts: SeriesParts): Promise<readonly Job[]> {
  const { settings, program, firstSeed, tools } = parts;
  const calm = await runAside(surveyOf(settings), parts);
  const lacksWallClock = program.kind === "command" && !program.command.hasWallClock;
  const folder = mkdtempSync(join(tmpdir(), "adrift-series-"));
  tools.cleanup.remove(folder);
  const hub = findHub(calm.events, calm.nodes);
  const basis = { settings: { ...settings, lacksWallClock }, fixed, warmUpUs: warmUpUsOf(calm), hub };
  return drawSeries(basis, firstSeed).map(({ seed, draw }, place, { length }) => ({
    seed,
    draw,
    isFirst: place === 0,
    isLast: place === length - 1,
    logFolder: join(folder, String(place)),
  }));
}

/** Runs at the same time can disturb each other through a file outside the project. Then all are repeated, one after the other. */
async function runJobs(
  jobs: readonly Job[],
  lanes: Lanes,
  { program, tools, watcher }: SeriesParts,
): Promise<readonly EndedJob[]> {
  const findChanges = () => [...together.ended.values()].flatMap(({ digest }) => digest.result.outsideChanges ?? []);
  const isDisturbed = (): boolean => lanes.workers.length > 0 && findChanges().length > 0;
  const together: Dispatch = new Dispatch(jobs, {
    ...watcher,
    isInterrupted: () => watcher.isInterrupted() || isDisturbed(),
  });
  const ended = await together.run(lanes);
  if (!isDisturbed() || program.kind !== "command") return ended;
  TestFolders.of(tools.cleanup, program.command).outside.noteLeftOver(findChanges());
  return new Dispatch(jobs, watcher).run({ ...lanes, workers: [] });
}

async function conclude(
  ended: readonly EndedJob[],
  of: number,
  lanes: Lanes,
  parts: SeriesParts,
): Promise<ReportedRun> {
  const having = (wanted: string) => ended.find(({ digest }) => digest.verdict === wanted);
  const [first, chosen] = [ended[0], having("invalid") ?? having("unknown") ?? ended.at(-1)];
  if (first === undefined || chosen?.run === undefined) throw new Error("A series has ended without a run to report.");
  const { job, digest } = chosen;
  const digests = ended.map((each) => each.digest);
  const { difference, repeats } = chosen.run.result.hasThreads === true ? digest : first.digest;
  const compared = { difference, ...(repeats !== undefined && { repeats }) };
  const run = await finish(chosen, { ...chosen.run, ...compared }, lanes, parts);
  const virtualUs = digests.reduce((sum, each) => sum + each.virtualUs, 0);
  const joined = digest.verdict === "invalid" ? undefined : joinRuns(digest, digests);
  return {
    ...run,
    ...compared,
    ...(joined && digest.verdict === "valid" && { judged: judgeSeries(run.judged, joined, digests, parts.demands) }),
    costs: measureRun(run.result, parts.demands.workload),
    runs: ended.length,
    realTime: null,
    series: { of, firstSeed: first.job.seed, virtualUs, draw: job.draw, joined },
  };
}

/** Shrinks the run to report, and leaves its logs in the test's folder. */
async function finish(chosen: EndedJob, run: SeedRun, { own, workers }: Lanes, parts: SeriesParts): Promise<SeedRun> {
  const { job, isFromWorker } = chosen;
  const takeLogs = () => restoreLogs(parts.tools.logFolder, readLogs(job.logFolder));
  takeLogs();
  const screeners = workers.map((worker) => worker.screenerFor(job));
  const small = await shrinkRun(run, { ...parts, screeners, settings: settingsOfJob(parts.settings, job) });
  if (small.result !== run.result || !isFromWorker || !isRepeatable(run.result)) return small;
  // A program may send its own paths, and those of a worker's nodes are not the ones that a replay will have.
  const { run: again } = await own({ ...job, isFirst: false }, parts.tools.watcher);
  if (again?.judged.verdict !== run.judged.verdict || again.result.interrupted) return run;
  takeLogs();
  return again;
}
