/** The two kinds of seeds of a campaign: a whole simulated bench, or the core alone under a hostile scheduler. */

import { runHostileSeed } from "../../sim/hostile/run.ts";
import { type Laws, lawful } from "../../sim/laws.ts";
import { failureOf } from "./hostile-seed.ts";
import { type Failure, runSeed } from "./seed-run.ts";

/** Whether this seed runs the core alone. */
export function isHostileSeed(seed: number): boolean {
  return seed % 4 === 0;
}

/** Runs a seed of either kind; `null` if no check fails. */
export function failureOfSeed(seed: number, laws: Laws = lawful): Failure | null {
  return isHostileSeed(seed) ? failureOf(runHostileSeed(seed, laws.rules)) : runSeed(seed, { laws }).failure;
}
