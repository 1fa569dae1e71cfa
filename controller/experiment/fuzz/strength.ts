/**
 * How strong a clean campaign is: which mutants the same seeds catch. It is measured each time, since the result depends on
 * the seeds and on the current code.
 */

import type { Replication } from "../../../hardware/model.ts";
import { mutantsFor } from "../../../sim/mutants.ts";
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

/** Most mutants are caught within a few seeds, so the first seeds of a long campaign suffice. */
const seedsTriedMax = 300;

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
  const left = [...mutants];
  const verdicts = new Map<string, boolean | null>();
  await pool.work(
    () => {
      const mutant = isInterrupted() ? undefined : left.shift();
      if (mutant === undefined) return null;
      const range = { fromSeed: from, seedsMax, replication: replication ?? replicationOfMutant(mutant) };
      return { kind: "probe", mutant: mutant.name, ...range } as const;
    },
    ({ mutant, caught }) => {
      verdicts.set(mutant, caught);
      show(verdicts.size / mutants.length);
    },
  );
  const names = mutants.map(({ name }) => name);
  if (names.some((name) => (verdicts.get(name) ?? null) === null)) return null;
  const missed = names.filter((name) => verdicts.get(name) === false);
  return { mutants: names.length, caught: names.length - missed.length, missed, seeds: seedsMax };
}
