/**
 * How strong a clean campaign is: which mutants the same seeds catch. It is measured each time, since the result depends on
 * the seeds and on the current code. A mutant first runs with the seed that is stored for it, and the other seeds run only if
 * that one misses. So an outdated stored seed costs time, but never changes the result.
 */

import type { Replication } from "../../../hardware/model.ts";
import { mutantsFor } from "../../../sim/mutants.ts";
import { catchingSeeds } from "./catching-seeds.ts";
import type { Job } from "./jobs.ts";
import type { WorkerPool } from "./pool.ts";
import { replicationOfMutant } from "./seed.ts";

/** The mutants that the seeds of a campaign catch. */
export type Strength = {
  readonly mutants: number;
  readonly caught: number;
  readonly missed: readonly string[];
  /** How many of the campaign's first seeds were tried. */
  readonly seeds: number;
};

type Probe = Extract<Job, { readonly kind: "probe" }>;

/** Most mutants are caught within a few seeds, so the first seeds of a long campaign suffice. */
export const seedsTriedMax = 300;

/** Whether a campaign has enough seeds for its strength to mean something. */
export function isWorthMeasuring(seeds: number): boolean {
  return seeds >= 20;
}

/** Measures the strength of these seeds, with each mutant as `--mutant` runs it. `null` if the caller stops the pool. */
export async function measureStrength(
  pool: WorkerPool,
  {
    from,
    seeds,
    replication,
  }: { readonly from: number; readonly seeds: number; readonly replication: Replication | undefined },
  isInterrupted: () => boolean,
  show: (share: number) => void,
): Promise<Strength | null> {
  const seedsMax = Math.min(seeds, seedsTriedMax);
  const mutants = mutantsFor(replication);
  const verdicts = new Map<string, boolean | null>();
  const probe = (left: Probe[], isLastTry: boolean): Promise<void> =>
    pool.work(
      () => (isInterrupted() ? null : (left.shift() ?? null)),
      ({ mutant, caught }) => {
        if (caught === true || isLastTry) verdicts.set(mutant, caught);
        show(verdicts.size / mutants.length);
      },
    );
  const searches = mutants.map((mutant): Probe => {
    const range = { fromSeed: from, seedsMax, replication: replication ?? replicationOfMutant(mutant) };
    return { kind: "probe", mutant: mutant.name, ...range };
  });
  await probe(searches.flatMap(narrowedToStoredSeed), false);
  const unsettled = searches.filter(({ mutant }) => !verdicts.has(mutant));
  await probe(unsettled, true);
  const names = mutants.map(({ name }) => name);
  if (names.some((name) => (verdicts.get(name) ?? null) === null)) return null;
  const missed = names.filter((name) => verdicts.get(name) === false);
  return { mutants: names.length, caught: names.length - missed.length, missed, seeds: seedsMax };
}

/** The search with only the mutant's stored seed; nothing if its range lacks that seed. */
function narrowedToStoredSeed(search: Probe): readonly Probe[] {
  const seed = catchingSeeds[search.mutant];
  if (seed === undefined || seed < search.fromSeed || seed >= search.fromSeed + search.seedsMax) return [];
  return [{ ...search, fromSeed: seed, seedsMax: 1 }];
}
