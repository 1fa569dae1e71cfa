/** The run of one seed, with the further runs that its verdict may need. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { RunSettings } from "../plan/settings.ts";
import type { ReportedRun } from "../report/figures.ts";
import { withCheckedOutages } from "../run/baseline-run.ts";
import type { ExecuteRun, RunTools } from "../run/execute.ts";
import { readLogs, restoreLogs } from "../run/node-logs.ts";
import { isVoid, type RecordedRun } from "../run/result.ts";
import { sizeOf, type VariantRun } from "../shrink/variant.ts";
import { confirmHang, type ShrinkParts, smallestFailure } from "../shrink/variant-runs.ts";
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
  // A variant in the search for a hang can decide the verdict too, so its outages need the same check.
  const runChecked: ExecuteRun = async (each, given) =>
    withCheckedOutages(await runOne(each, given), each, (calm) => runAside(calm, parts));
  const result = withUndeliveredFailed(await runChecked(settings, tools));
  const judged = judgeRun(result, demands);
  // With threads, each run may differ or not, and none is wrong for that.
  const isChecked = result.hasThreads === true ? isLast || judged.verdict !== "valid" : isFirst;
  const isRepeated = isChecked && isRepeatable(result);
  const again = isRepeated ? withUndeliveredFailed(await runAside(settings, parts, tools.watcher.onProgress)) : null;
  const run = { result, judged, seed: settings.seed, ...comparison(result, again) };
  if (judged.verdict === "invalid" || !mayVary(run, parts)) return run;
  return withVariant(run, await confirmHang(run, { settings, tools, runOne: runChecked }));
}

/** The smallest variant of a failing run that fails too. Any other run stays as it is. */
export async function shrinkRun(run: SeedRun, parts: SeedParts & ShrinkParts): Promise<SeedRun> {
  if (run.judged.verdict !== "invalid" || !mayVary(run, parts)) return run;
  const { result, judged, shrunk } = run;
  return withVariant(run, await smallestFailure({ result, judged, variant: shrunk?.variant }, parts));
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

function mayVary(run: SeedRun, { mayShrink }: SeedParts): boolean {
  return mayShrink && isRepeatable(run.result) && !isErratic(run) && run.result.beganAtUs !== null;
}

function withVariant(run: SeedRun, varied: VariantRun | null): SeedRun {
  if (varied?.variant === undefined) return run;
  const { result, judged, variant } = varied;
  return { ...run, result, judged, shrunk: { variant, from: run.shrunk?.from ?? sizeOf(run.result) } };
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
