/**
 * Runs without faults, which show what a model file's service does anyway. In real time, a database could carry their
 * data into the next run. So there the time before the first fault takes their place.
 */

import type { Call } from "../../check/workloads/calls.ts";
import { baselineOf, byKind, readBaselineOf } from "../clients/recovery/baseline.ts";
import { plannedKinds } from "../plan/faults/nemesis.ts";
import type { RunSettings, TestSettings } from "../plan/settings.ts";
import type { ServedKind } from "../plan/workloads/workload.ts";
import { isVoid, type RecordedRun } from "./result.ts";

type Execute = (settings: RunSettings) => Promise<RecordedRun>;

/** Replaces the faults of any settings. */
export const noFaults = { faults: [], hasAllFaults: false, scheduled: [], recorded: undefined } as const;

/** Long enough for an election, and for some requests of each kind at each node. */
const baseline = { durationUs: 5_000_000, readSampleUs: 4_000_000, requestsPerSecondAtNode: 10 } as const;
/** Always the same, so that a run ends in the same way whichever seed its test began with. */
const seed = 1;
/** A node has stopped serving a kind if so many of its last requests have failed. */
const failuresMin = 3;

/**
 * At how many nodes each kind of request works. A run with faults cannot show that itself, since a node may be stopped at its
 * very first write. `undefined` if these settings need no baseline.
 */
export async function measureBaseline(
  settings: TestSettings,
  run: Execute,
): Promise<readonly ServedKind[] | undefined> {
  const { workload, isRealTime } = settings;
  const isNeeded = workload.demands?.mustRecover === true && !isRealTime && plannedKinds(settings).length > 0;
  if (settings.baseline !== undefined || !isNeeded) return settings.baseline;
  return servedIn(await runBaseline(settings, run));
}

/** Executes the run from which a baseline is taken. Its rate is fixed, since a failure is repeated with the rate of its own run. */
export function runBaseline(settings: TestSettings, run: Execute): Promise<RecordedRun> {
  const { durationUs, readSampleUs, requestsPerSecondAtNode } = baseline;
  const requestsPerSecond = requestsPerSecondAtNode * settings.bench.boards.length;
  return run({ ...withoutFaults(settings), durationUs, readSampleUs, requestsPerSecond });
}

/** The baseline in such a run. */
export function servedIn({ calls, readSample = [] }: RecordedRun): readonly ServedKind[] {
  return [...baselineOf(calls), ...readBaselineOf(readSample)];
}

/** The time from the start of such a run until its first success. If there was none, a guess. */
export function warmUpUsOf({ calls, beganAtUs }: RecordedRun): number {
  return calls.find(({ outcome }) => outcome === "ok")?.completedAtUs ?? (beganAtUs ?? 0) + 2 * baseline.durationUs;
}

/**
 * The result in which an outage proves nothing if the same load causes it without any fault, as when a stock has run out.
 * That run is a little longer, since the probes have added to the load. If it is cut short, no outage is proven.
 */
export async function withCheckedOutages(
  result: RecordedRun,
  settings: TestSettings,
  run: Execute,
): Promise<RecordedRun> {
  const { recovery } = result;
  if (recovery?.ofModel === undefined || recovery.ofModel.outages.length === 0 || settings.isRealTime) return result;
  const calm = await run({ ...withoutFaults(settings), durationUs: Math.round(1.25 * settings.durationUs) });
  const isCutShort = calm.interrupted || isVoid(calm);
  const [kinds, { nodes }] = [byKind(calm.calls), recovery.ofModel];
  const outages = recovery.ofModel.outages.map((outage) => {
    const atNodes = [...Map.groupBy(kinds.get(outage.kind) ?? [], ({ node }) => node).values()];
    const isUsual =
      atNodes.some(hasStoppedServing) && nodes.length - atNodes.filter(endsInFailures).length < outage.nodes;
    return isUsual || isCutShort ? { ...outage, steadyNodes: 0 } : outage;
  });
  return { ...result, recovery: { ...recovery, ofModel: { ...recovery.ofModel, outages } } };
}

function hasStoppedServing(calls: readonly Call[]): boolean {
  return endsInFailures(calls) && calls.some(({ outcome }) => outcome === "ok");
}

function endsInFailures(calls: readonly Call[]): boolean {
  return calls.slice(-failuresMin).every(({ outcome }) => outcome !== "ok");
}

/** Without `mayWait`, a run waits for no late answers. */
export function withoutFaults(settings: TestSettings): RunSettings {
  const { mayWait: _, ...workload } = settings.workload;
  return { ...settings, ...noFaults, seed, workload, skipsEnding: true };
}
