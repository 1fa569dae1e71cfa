/**
 * A short run without faults, which shows at how many nodes each kind of request works. The runs of a test cannot show that
 * themselves, since a node may be stopped at its very first write.
 */

import { baselineOf } from "../clients/recovery/baseline.ts";
import { plannedKinds } from "../plan/faults/nemesis.ts";
import type { RunSettings } from "../plan/settings.ts";
import type { ServedKind, Workload } from "../plan/workloads/workload.ts";
import type { RecordedRun } from "./result.ts";

/** Long enough for an election, and for some requests of each kind at each node. */
const durationUs = 5_000_000;
const requestsPerSecondAtNode = 10;
/** Always the same, so that a run ends in the same way whichever seed its test began with. */
const seed = 1;

/** `undefined` if the runs with these settings need none. In real time, a run measures the time before its first fault instead. */
export async function measureBaseline(
  settings: Omit<RunSettings, "seed">,
  run: (settings: RunSettings) => Promise<RecordedRun>,
): Promise<readonly ServedKind[] | undefined> {
  const { workload, bench, isRealTime, baseline } = settings;
  const hasFaults = plannedKinds({ ...settings, seed }).length > 0;
  const isNeeded = workload.demands?.mustRecover === true && !isRealTime && hasFaults;
  if (baseline !== undefined || !isNeeded) return baseline;
  const { calls } = await run({
    ...settings,
    seed,
    workload: withoutEnding(workload),
    durationUs,
    requestsPerSecond: Math.min(settings.requestsPerSecond, requestsPerSecondAtNode * bench.boards.length),
    faults: [],
    hasAllFaults: false,
    scheduled: [],
    recorded: undefined,
  });
  return baselineOf(calls);
}

function withoutEnding({ mayWait: _, ...workload }: Workload): Workload {
  return {
    ...workload,
    start: (random, settings) => {
      const { next, completed = () => undefined } = workload.start(random, settings);
      return { next, completed, final: () => null };
    },
  };
}
