/** The two kinds of seeds of a campaign: a whole simulated bench, or the core alone under a hostile scheduler. */

import type { Replication } from "../../../hardware/model.ts";
import { runHostileSeed } from "../../../sim/hostile/run.ts";
import { type Laws, lawful, type Mutant } from "../../../sim/laws.ts";
import { failureOf } from "./hostile-seed.ts";
import { type Failure, runSeed } from "./seed-run.ts";

/** Whether this seed runs the core alone. */
export function isHostileSeed(seed: number): boolean {
  return seed % 4 === 0;
}

/** Within this many seeds of a campaign, the hostile ones run first. */
const blockSize = 100;

/** The seeds of a range in the order that finds a failure soonest: hostile seeds are cheap, and catch most broken rules of Raft. */
export function* cheapSeedsFirst(from: number, count: number): Generator<number, void> {
  for (let done = 0; done < count; done += blockSize) {
    const block = Array.from({ length: Math.min(blockSize, count - done) }, (_, at) => from + done + at);
    yield* block.filter(isHostileSeed);
    yield* block.filter((seed) => !isHostileSeed(seed));
  }
}

/** The replication of a seed in a campaign of both kinds. It changes after every four seeds, so hostile seeds have both too. */
export function replicationOfSeed(seed: number): Replication {
  return Math.ceil(seed / 4) % 2 === 1 ? "push" : "pull";
}

/** The replication with which a mutant runs, unless the user chooses one. */
export function replicationOfMutant({ replication = "push" }: Mutant): Replication {
  return replication;
}

/** Runs a seed of either kind; `null` if no check fails. */
export function failureOfSeed(
  seed: number,
  laws: Laws = lawful,
  replication = replicationOfSeed(seed),
): Failure | null {
  if (isHostileSeed(seed)) return failureOf(runHostileSeed(seed, laws.rules, replication));
  return runSeed(seed, { laws, replication }).failure;
}
