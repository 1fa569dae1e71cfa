/** Runs variants of a run in virtual time, to make a failure small. */

import { isDeepStrictEqual } from "node:util";
import { YamlFileError } from "../../../hardware/bench.ts";
import { UserError } from "../../base/shell.ts";
import type { RunSettings } from "../plan/settings.ts";
import { OutsideWorld } from "../programs/failures.ts";
import type { ExecuteRun, RunTools } from "../run/execute.ts";
import { readLogs, restoreLogs } from "../run/node-logs.ts";
import type { RecordedRun } from "../run/result.ts";
import { judgeRun } from "../verdict/judge.ts";
import { withUndeliveredFailed } from "../verdict/undelivered.ts";
import { type Outcome, type Screener, Screening, type Trial } from "./screening.ts";
import { type Attempt, kindOfFailure, Shrinker, type Shrinking } from "./shrink.ts";
import { type RunSize, settingsOfVariant, sizeOf, type Variant, type VariantRun } from "./variant.ts";

/** How the original run was made. */
export type VariantParts = { readonly settings: RunSettings; readonly tools: RunTools; readonly runOne: ExecuteRun };

/** What shrinking needs beside that. */
export type ShrinkParts = VariantParts & {
  /** Whether the program runs in this process, where an attempt takes milliseconds. */
  readonly isInProcess: boolean;
  readonly screeners?: readonly Screener[];
  /** Called several times a second, with the share of the attempts that are used up. */
  onShrinking(share: number, smallest: RunSize): void;
};

/** The limit is no time, so that a busy machine finds the same run. */
const attemptsMax = { withProcesses: 80, inProcess: 1_000 } as const;
/** The rest is for a last pass over the faults. */
const searchShare = 0.8;
/** An attempt counts once more for each so many events, and for each so many restarts. */
const attemptSize = { events: 4_000, restarts: 8 } as const;
/** A variant whose history is harder to check is not worth the wait. */
const checkStepsMax = 2_000_000;
const shortWaitMs = 10_000;

/** The smallest run that fails like this one. The log folder then has the logs of that run. */
export async function smallestFailure(failed: VariantRun, parts: ShrinkParts): Promise<VariantRun> {
  return (await shrinkWithShortWaits(failed, parts)) ?? shrink(failed, parts);
}

/**
 * Minutes of waiting for a recovery would make each attempt slow. So the attempts wait only briefly, and the smallest is confirmed
 * with the whole wait. Returns `null` if the failure needed no such wait, or if the smallest variant has merely been slow.
 */
async function shrinkWithShortWaits(failed: VariantRun, parts: ShrinkParts): Promise<VariantRun | null> {
  const { settings, tools } = parts;
  const { demands } = settings.workload;
  const { events, beganAtUs } = failed.result;
  const waitedUs = (events.at(-1)?.atUs ?? 0) - (beganAtUs ?? 0) - settings.durationUs;
  if (demands === undefined || demands.recoveryMs <= shortWaitMs || waitedUs < 1_000 * demands.recoveryMs) return null;
  const logs = readLogs(tools.logFolder);
  const small = await shrink(failed, parts, shortWaitMs);
  const confirmed = small === failed || !small.variant ? null : await runVariant(small.variant, parts);
  if (confirmed !== null && kindOfFailure(confirmed) === kindOfFailure(failed)) return confirmed;
  restoreLogs(tools.logFolder, logs);
  return null;
}

/** Runs a variant for the search of another process. */
export async function screenVariant({ variant, recoveryMs }: Trial, parts: VariantParts): Promise<Outcome | null> {
  const run = await runVariant(variant, { ...parts, settings: withRecovery(parts.settings, recoveryMs) });
  return run === null || run.result.interrupted ? null : { kind: kindOfFailure(run), weight: weightOf(run.result) };
}

/** @param recoveryMs Replaces that of the model file. */
async function shrink(failed: VariantRun, parts: ShrinkParts, recoveryMs?: number): Promise<VariantRun> {
  const { tools, isInProcess, screeners = [] } = parts;
  const shrinker = new Shrinker(failed, parts.settings);
  const limit = isInProcess ? attemptsMax.inProcess : attemptsMax.withProcesses;
  let attempts = 0;
  const watcher = {
    onProgress: () => parts.onShrinking(attempts / limit, sizeOf(shrinker.smallest.result)),
    isInterrupted: tools.watcher.isInterrupted,
  };
  const attemptParts = { ...parts, settings: withRecovery(parts.settings, recoveryMs), tools: { ...tools, watcher } };
  const screening = new Screening(screeners, recoveryMs, watcher);
  const attempt = async ({ variant, following }: Attempt): Promise<VariantRun | null> => {
    const outcome = await screening.outcomeOf(variant);
    if (outcome !== null && outcome.kind !== kindOfFailure(failed)) {
      attempts += outcome.weight;
      return null;
    }
    if (outcome === null) screening.begin(following);
    const run = await runVariant(variant, attemptParts);
    // Ctrl-C within a program in this process does not reach the watcher.
    attempts += run?.result.interrupted === true ? limit : weightOf((run ?? shrinker.smallest).result);
    return run;
  };
  let kept = { run: failed, logs: readLogs(tools.logFolder) };
  const follow = async (search: Shrinking, untilAttempts: number): Promise<void> => {
    for (let next = search.next(); next.done !== true && attempts < untilAttempts && !watcher.isInterrupted();) {
      const run = await attempt(next.value);
      next = search.next(run);
      if (run === shrinker.smallest && !hasSameSize(run, failed)) kept = { run, logs: readLogs(tools.logFolder) };
    }
  };
  await follow(shrinker.search(), searchShare * limit);
  await follow(shrinker.dropSingleFaults(), limit);
  restoreLogs(tools.logFolder, kept.logs);
  return kept.run;
}

function withRecovery(settings: RunSettings, recoveryMs: number | undefined): RunSettings {
  const { workload } = settings;
  if (recoveryMs === undefined || workload.demands === undefined) return settings;
  return { ...settings, workload: { ...workload, demands: { ...workload.demands, recoveryMs } } };
}

function weightOf({ events, nodes }: RecordedRun): number {
  const restarts = events.filter(({ kind }) => kind === "starts").length - nodes.length;
  return 1 + Math.floor(events.length / attemptSize.events + Math.max(0, restarts) / attemptSize.restarts);
}

function hasSameSize(one: VariantRun, other: VariantRun): boolean {
  return isDeepStrictEqual(sizeOf(one.result), sizeOf(other.result));
}

/** `null` if the variant cannot be run, which must not cost the user the verdict on the original. */
async function runVariant(variant: Variant, parts: VariantParts): Promise<VariantRun | null> {
  const { cleanup, logFolder, watcher } = parts.tools;
  restoreLogs(logFolder, []);
  try {
    const settings = settingsOfVariant(parts.settings, variant);
    const result = withUndeliveredFailed(
      await parts.runOne(settings, { cleanup, logFolder, watcher, awaitsLog: true }),
    );
    const workloadSettings = { ...settings.workloadSettings, checkStepsMax };
    // Among few requests, even a correct program may miss a share of answers, or a kind of request.
    const judged = judgeRun(result, { ...settings, workloadSettings, availability: null, isOfSeries: true });
    return { result: { ...result, drawn: variant.drawn }, judged, variant };
  } catch (error) {
    if (error instanceof UserError || error instanceof YamlFileError || error instanceof OutsideWorld) return null;
    throw error;
  }
}
