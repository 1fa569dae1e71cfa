/** A lane executes the runs of a series one after the other. A test has one for each core: its own process, and workers. */

import { mkdirSync } from "node:fs";
import { removePath } from "../../base/file-system.ts";
import type { TestSettings } from "../plan/settings.ts";
import type { Draw } from "../plan/swarm.ts";
import type { RunWatcher } from "../run/driver.ts";
import { condense, type RunDigest } from "./joined-runs.ts";
import { type RunPlace, runSeed, type SeedParts, type SeedRun } from "./seed-run.ts";

/** One run of a series. */
export type Job = RunPlace & {
  readonly seed: number;
  readonly draw: Draw;
  /** For its logs alone. */
  readonly logFolder: string;
};

/** What a job has found. */
export type JobResult = {
  readonly digest: RunDigest;
  /** Only for a run that may be reported: the last one, and any that is not valid. */
  readonly run?: SeedRun | undefined;
};

/** Executes a job. */
export type RunJob = (job: Job, watcher: RunWatcher) => Promise<JobResult>;

/** The settings of a job's run. */
export function settingsOfJob(settings: TestSettings, { draw, seed }: Job) {
  return { ...settings, ...draw, seed };
}

/** Executes jobs in this process. */
export function localLane(settings: TestSettings, parts: SeedParts): RunJob {
  const demands = { ...parts.demands, isOfSeries: true };
  return async (job, watcher) => {
    const { logFolder } = job;
    mkdirSync(logFolder, { recursive: true });
    const tools = { ...parts.tools, watcher, logFolder };
    const run = await runSeed(settingsOfJob(settings, job), job, { ...parts, demands, tools });
    const digest = condense(run, settings.workload);
    if (job.isLast || run.judged.verdict !== "valid") return { digest, run };
    removePath(logFolder);
    return { digest };
  };
}
