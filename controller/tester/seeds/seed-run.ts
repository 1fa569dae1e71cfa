/** The run of one seed, its repetition, and its smallest variant. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { RunSettings } from "../plan/settings.ts";
import type { ReportedRun } from "../report/figures.ts";
import type { ExecuteRun, RunTools } from "../run/execute.ts";
import { readLogs, restoreLogs } from "../run/node-logs.ts";
import { isVoid, type RecordedRun } from "../run/result.ts";
import { sizeOf } from "../shrink/variant.ts";
import { type ShrinkParts, smallestFailure } from "../shrink/variant-runs.ts";
import { judgeRun, type RunDemands } from "../verdict/judge.ts";
import { withUndeliveredFailed } from "../verdict/undelivered.ts";

/** What runs a seed. */
export type SeedParts = {
  readonly runOne: ExecuteRun;
  readonly tools: RunTools;
  readonly demands: RunDemands;
  /** See `TestPlan`. */
  readonly mayShrink: boolean;
};

/** A run's place in its test. */
export type RunPlace = { readonly isFirst: boolean; readonly isLast: boolean };

/** The run of a seed, or a variant of it that fails. */
export type SeedRun = Pick<ReportedRun, "result" | "judged" | "seed" | "difference" | "repeats" | "shrunk">;

/** Runs a seed. The first run of a test is repeated, to check that the program is deterministic. */
export async function runSeed(
  settings: RunSettings,
  { isFirst, isLast }: RunPlace,
  parts: SeedParts,
): Promise<SeedRun> {
  const { runOne, tools, demands } = parts;
  restoreLogs(tools.logFolder, []);
  const result = withUndeliveredFailed(await runOne(settings, tools));
  const judged = judgeRun(result, demands);
  // With threads, each run may differ or not, and none is wrong for that.
  const isChecked = result.hasThreads === true ? isLast || judged.verdict !== "valid" : isFirst;
  const isRepeated = isChecked && isRepeatable(result);
  const again = isRepeated ? withUndeliveredFailed(await runAside(settings, parts, tools.watcher.onProgress)) : null;
  return { result, judged, seed: settings.seed, ...comparison(result, again) };
}

/** The smallest variant of a failing run that fails too. Any other run stays as it is. */
export async function shrinkRun(run: SeedRun, parts: SeedParts & ShrinkParts): Promise<SeedRun> {
  const { result, judged } = run;
  const mayVary = parts.mayShrink && isRepeatable(result) && !isErratic(run) && result.beganAtUs !== null;
  if (judged.verdict !== "invalid" || !mayVary) return run;
  const { variant, ...smallest } = await smallestFailure({ result, judged }, parts);
  return variant === undefined ? run : { ...run, ...smallest, shrunk: { variant, from: sizeOf(result) } };
}

/** Executes a run whose logs and messages are not for the user. */
export async function runAside(
  settings: RunSettings,
  { runOne, tools }: Pick<SeedParts, "runOne" | "tools">,
  onProgress: RunTools["watcher"]["onProgress"] = () => undefined,
): Promise<RecordedRun> {
  const { cleanup, logFolder } = tools;
  const logs = readLogs(logFolder);
  const watcher = { onProgress, isInterrupted: tools.watcher.isInterrupted };
  const result = await runOne({ ...settings, onMessage: undefined }, { cleanup, logFolder, watcher });
  restoreLogs(logFolder, logs);
  return result;
}

/** Whether two runs of the seed have differed, although they should not. */
export function isErratic({ result, difference }: SeedRun): boolean {
  return difference !== null && result.hasThreads !== true;
}

/** Whether a run is complete, in virtual time, and cheap enough to repeat. */
export function isRepeatable(result: RecordedRun): boolean {
  const isCostlyFailure = result.failure !== null && result.isCostly === true;
  return result.isVirtualTime === true && isComplete(result) && !isCostlyFailure;
}

function isComplete(result: RecordedRun): boolean {
  return !result.interrupted && !isVoid(result);
}

/** Compares two runs of a seed. @param again `null` if the run was not repeated. */
export function comparison(run: RecordedRun, again: RecordedRun | null): Pick<SeedRun, "difference" | "repeats"> {
  if (again === null || !isComplete(again)) return { difference: null };
  const repeats = run.fingerprint === again.fingerprint;
  return { difference: repeats ? null : firstDifference(run, again), repeats };
}

function firstDifference(one: RecordedRun, other: RecordedRun): SeedRun["difference"] {
  for (let at = 0; ; at += 1) {
    const [first = null, second = null] = [one.events[at], other.events[at]].map((event) =>
      event === undefined ? null : stringifyExact(event),
    );
    if (first !== second || first === null) return { first, second };
  }
}
