/** The two kinds of seeds of a campaign: a whole simulated bench, or the core alone under a hostile scheduler. */

import type { Laws } from "../../sim/laws.ts";
import { type Failure, runSeed } from "./seed-run.ts";

/** Whether this seed runs the core alone. */
export function isHostileSeed(seed: number): boolean {
  return seed % 4 === 0;
}

/** Runs a seed of either kind; `null` if no check fails. */
export function failureOfSeed(seed: number, laws?: Laws): Failure | null {
  return runSeed(seed, laws === undefined ? {} : { laws }).failure;
}
