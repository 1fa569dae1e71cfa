/** The workload of the cache. */

import { type CacheSettings, cacheDefaults } from "../../../../device/gateway/redis/settings.ts";
import { defaultWorkload } from "../../../../sim/cluster/workload.ts";
import type { CountingSettings } from "../../../../sim/services/cache/counting-client.ts";
import { grouped } from "../../../base/words.ts";
import type { PlannedRun } from "../findings.ts";
import type { Fields, WorkloadKind } from "../service.ts";

/** The service's keys under `workload`. */
export type Written = { readonly waitEvery?: number | undefined };

/** The schema of `Written`. */
export function workloadKeys({ wholeNumber }: Fields) {
  return {
    waitEvery: wholeNumber(1, 1_000_000)
      .optional()
      .describe("With cache: each client sends WAIT 1 0 after every n-th of its increments. Never by default"),
  };
}

const defaultMix = { read: 1, write: 0, cas: 0, append: 0, add: 9, delete: 0 };
/** The cache keeps this many replies of `ONCE`. A later repetition would count again. */
const repliesMax = 100_000;

/** Clients increment and read one counter. */
export const counting: WorkloadKind<Written, CountingSettings> = {
  summary: "increment one counter through the Redis port",
  keys: ["mix", "timeout", "retryAfter", "besideBoards", "waitEvery"],
  operationsPerSecond: 100,
  promises: ["bounded-loss", "linearizable", "exactly-once"],
  expect: ["bounded-loss"],
  targets: ["cache-leader"],
  resolve({ waitEvery = null }, common, problems) {
    const mix = common.mix === defaultWorkload.mix ? defaultMix : common.mix;
    if (mix.write + mix.cas + mix.append + mix.delete > 0) {
      problems.add(
        ["workload", "mix"],
        'The workload "cache" has one counter: its mix may have only "add" and "read".',
      );
    }
    if (common.operationsPerSecond * common.timeoutUs > repliesMax * 1_000_000) {
      const message = `The cache remembers ${grouped(repliesMax)} increments, too few for a client that repeats one for so long: use a shorter timeout, or fewer operations per second.`;
      problems.add(["workload", "timeout"], message);
    }
    return { besideBoards: "ifPossible", ...common, mix, settings: { waitEvery } };
  },
  format: ({ settings }) => ({ waitEvery: settings?.waitEvery ?? undefined }),
};

/** The cache's settings in a run: the experiment's replace the bench's, and those replace the defaults. */
export function settingsOf({ experiment, bench }: PlannedRun): CacheSettings {
  return { ...cacheDefaults, ...bench.protocols?.["redis"]?.settings, ...experiment.workload.protocols?.["redis"] };
}
