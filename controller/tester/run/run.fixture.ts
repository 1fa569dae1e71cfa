/** Runs in this process, for Adrift's own tests. */

import type { Program } from "../../../device/node/index.ts";
import type { ConsistencyModel } from "../../check/isolation/levels.ts";
import type { BroadcastPromise } from "../../check/workloads/orders.ts";
import type { WorkloadName } from "../../experiment/programs/workload-names.ts";
import { meshBench } from "../plan/node-bench.ts";
import type { RunSettings } from "../plan/settings.ts";
import { workloads } from "../plan/workloads/index.ts";
import type { StartHost } from "../programs/host-listener.ts";
import { withGuard } from "../programs/modules/guard.ts";
import { storyOf } from "../report/story/story.ts";
import { judgeRun } from "../verdict/judge.ts";
import { RunDriver } from "./driver.ts";
import { recordRun, startInProcess } from "./execute.ts";

/** What differs from the usual settings. */
export type Options = Partial<Omit<RunSettings, "workload">> & {
  readonly model?: ConsistencyModel;
  readonly promise?: BroadcastPromise;
};

/** For the demands of a run that is judged without being run. */
export const noFaults = { bench: meshBench(1), durationUs: 1, faults: [], faultIntervalUs: 0, scheduled: [] };

/** The settings of a run without faults on three nodes. */
export const usualSettings: Omit<RunSettings, "workload"> = {
  workloadSettings: {
    promise: null,
    topology: "grid",
    consistencyModels: ["strict-serializable"],
    keyCount: 3,
    writesPerKeyMax: 16,
    transactionLengthMax: 4,
  },
  seed: 1,
  bench: meshBench(3),
  scheduled: [],
  clientCount: 6,
  durationUs: 10_000_000,
  requestsPerSecond: 40,
  latency: { meanMs: 0, distribution: "constant" },
  faults: [],
  faultIntervalUs: 2_500_000,
  isRealTime: false,
};

/** Runs a program on three nodes in virtual time. */
export function tryProgram(name: WorkloadName, program: Program, options: Options = {}) {
  return tryHosts(name, startInProcess(program), options);
}

/** Runs and judges a run. */
export async function tryHosts(
  name: WorkloadName,
  start: StartHost,
  { model, promise, ...options }: Options = {},
  isInterrupted = () => false,
) {
  const settings: RunSettings = {
    ...usualSettings,
    workload: workloads[name],
    workloadSettings: {
      ...usualSettings.workloadSettings,
      promise: promise ?? null,
      consistencyModels: [model ?? "strict-serializable"],
    },
    ...options,
  };
  const watcher = { onProgress: () => undefined, isInterrupted };
  const result = await withGuard((guard) => recordRun(new RunDriver(settings, start, watcher, guard)));
  const judged = judgeRun(result, { ...settings, availability: null });
  const { messages, ...story } = storyOf({ result, judged });
  return { ...judged, ...story, story: messages, result };
}
