/** A test whose options fix its runs: one seed after the other, with the same settings. */

import { listed } from "../../base/words.ts";
import { drawnKinds } from "../plan/faults/nemesis.ts";
import type { RunSettings, TestSettings } from "../plan/settings.ts";
import { measureRun } from "../report/costs.ts";
import type { ReportedRun } from "../report/figures.ts";
import type { JournalWriter } from "../run/execute.ts";
import { readLogs, restoreLogs } from "../run/node-logs.ts";
import type { ShrinkParts } from "../shrink/variant-runs.ts";
import { reachedFaults } from "../verdict/fault-reach.ts";
import { kindsTried } from "../verdict/faults.ts";
import { FurtherRuns } from "./further-runs.ts";
import { condense, joinRuns, judgeSeries, type RunDigest } from "./joined-runs.ts";
import { isErratic, type RunPlace, runSeed, type SeedParts, shrinkRun } from "./seed-run.ts";

/** What a sequence runs. */
export type SequenceParts = SeedParts &
  Omit<ShrinkParts, "settings"> & {
    readonly settings: TestSettings;
    readonly firstSeed: number;
    readonly runs: number;
    /** See `ReportedRun`. */
    readonly realTime: string | null;
    readonly isRepetition: boolean;
    readonly onRun: (number: number, of: number) => void;
    readonly onPassed: (run: ReportedRun) => void;
    readonly openJournal: (seed: number, number: number) => JournalWriter | undefined;
  };

/** Returns the first run that is not valid, or else the last one that was asked for. A model file's test adds the totals of all. */
export async function runSequence(parts: SequenceParts): Promise<ReportedRun> {
  const { settings, firstSeed, runs, realTime } = parts;
  const isOfModel = settings.workload.isUserDefined === true && !parts.isRepetition;
  const further = isOfModel && drawnKinds(settings).length > 0 ? new FurtherRuns(settings) : null;
  const asked = { ...parts, demands: { ...parts.demands, hasFurtherRuns: further !== null } };
  // A run in virtual time must follow from its seed alone.
  const tried = realTime !== null && runs > 1 ? new Map<string, number>() : undefined;
  const reached = new Set<string>();
  const digests: RunDigest[] = [];
  for (let number = 1; ; number += 1) {
    parts.onRun(number, runs);
    const ofSeed = { ...settings, seed: firstSeed + number - 1, tried, reachedBefore: [...reached] };
    const run = await runNumbered(ofSeed, number, { isFirst: number === 1, isLast: number === runs }, asked);
    if (run.judged.verdict !== "valid" || isErratic(run) || (number === runs && !isOfModel)) return run;
    further?.note(run.result);
    if (isOfModel) digests.push(condense(run, settings.workload));
    if (number === runs) return complete(run, digests, further, parts);
    parts.onPassed(run);
    if (realTime !== null) for (const kind of kindsTried({ faults: reachedFaults(run.result) })) reached.add(kind);
  }
}

/** Adds the further runs to these, and judges all together. */
async function complete(
  last: ReportedRun,
  earlier: readonly RunDigest[],
  further: FurtherRuns | null,
  parts: SequenceParts,
): Promise<ReportedRun> {
  const { settings, firstSeed, demands, tools } = parts;
  const digests = [...earlier];
  const logs = readLogs(tools.logFolder);
  const totals = () => ({ firstSeed, virtualUs: digests.reduce((sum, each) => sum + each.virtualUs, 0) });
  for (let draw = further?.draw(); draw != null; draw = further?.draw()) {
    const number = digests.length + 1;
    parts.onRun(number, number);
    const ofSeries = { ...parts, demands: { ...demands, isOfSeries: true } };
    const place = { isFirst: false, isLast: false };
    const run = await runNumbered({ ...settings, ...draw, seed: firstSeed + number - 1 }, number, place, ofSeries);
    if (run.judged.verdict !== "valid") return { ...run, series: { ...totals(), of: number, draw, joined: undefined } };
    further?.note(run.result);
    digests.push(condense(run, settings.workload));
  }
  restoreLogs(tools.logFolder, logs);
  const stored = earlier.at(-1);
  if (stored === undefined || digests.length === 1) return last;
  const joined = joinRuns(stored, digests);
  const judged = judgeSeries(last.judged, joined, digests, demands);
  const unseen = further?.unseen ?? [];
  const reason =
    `No run has had ${listed(unseen)} reach the program, and then looked at the data before a restart. ` +
    "Raise --time-limit or --rate, or name only the other kinds in --nemesis.";
  const promises = [...judged.promises, { name: "faults", verdict: "unknown", reason, calls: [] } as const];
  return {
    ...last,
    judged: judged.verdict === "valid" && unseen.length > 0 ? { ...judged, verdict: "unknown", promises } : judged,
    runs: digests.length,
    series: { ...totals(), of: digests.length, joined },
  };
}

async function runNumbered(
  settings: RunSettings,
  number: number,
  place: RunPlace,
  parts: SequenceParts,
): Promise<ReportedRun> {
  const tools = { ...parts.tools, openJournal: () => parts.openJournal(settings.seed, number) };
  const first = await runSeed(settings, place, { ...parts, tools });
  const run = await shrinkRun(first, { ...parts, settings });
  return { ...run, runs: number, realTime: parts.realTime, costs: measureRun(run.result, settings.workload) };
}
