/** Runs seeds on instrumented sources, to learn which seeds reach which code. */

import { type Counters, instrument, type Measured } from "./branches.ts";
import { withBundle } from "./bundle.ts";
import type { Source } from "./source.ts";

declare global {
  var __coverage__: Record<string, Counters> | undefined;
}

export type Reach = {
  readonly files: readonly Measured[];
  /** The seeds that fail without any change, each with its check. */
  readonly failures: readonly string[];
  /** The processor time of the slowest seed. */
  readonly seedMsMax: number;
};

/** Runs the seeds on this thread. Call it once in a process. Code that runs when a module loads counts for all seeds. */
export async function measureReach(sources: readonly Source[], seeds: readonly number[]): Promise<Reach> {
  const instrumented = sources.map(instrument);
  const { failureOfSeed }: typeof import("../../controller/experiment/fuzz/seed.ts") = await withBundle(
    "seed.ts",
    instrumented.map(({ counting }) => counting),
    (bundle) => import(bundle.href),
  );
  const files = instrumented.map(({ measured }) => measured);
  const atLoad = new Set(files.flatMap((file) => file.sites.filter((site) => site.count(countersOf(file)) > 0)));
  const failures: string[] = [];
  let seedMsMax = 0;
  for (const seed of seeds) {
    const before = process.cpuUsage();
    const failure = failureOfSeed(seed);
    seedMsMax = Math.max(seedMsMax, process.cpuUsage(before).user / 1_000);
    if (failure !== null) failures.push(`seed ${seed}: ${failure.by}`);
    for (const file of files) {
      const counters = countersOf(file);
      for (const site of file.sites) if (site.count(counters) > 0 || atLoad.has(site)) site.seeds.push(seed);
      for (const key of Object.keys(counters.s)) counters.s[key] = 0;
      for (const outcomes of Object.values(counters.b)) outcomes.fill(0);
    }
  }
  return { files, failures, seedMsMax };
}

function countersOf({ path }: Source): Counters {
  return globalThis.__coverage__?.[path] ?? { s: {}, b: {} };
}
