/** Hunts a mutant: runs seeds with its broken rule until a check detects it. */

import type { Mutant } from "../../sim/laws.ts";
import { readyBenches } from "./benches.ts";
import { drawScenario } from "./scenario.ts";
import { type Failure, runSeed } from "./seed-run.ts";
import { type Supervision, shrink } from "./shrink.ts";

export type MutantReport = {
  readonly name: string;
  readonly section: string;
  readonly consequence: string;
  readonly caught: boolean;
  /** The first seed that catches it, and the check that failed; `null` if none did. */
  readonly seed: number | null;
  readonly by: string | null;
  readonly detail: string | null;
  /** The numbers and descriptions of the faults needed, after shrinking. */
  readonly faultNumbers: readonly number[];
  readonly faults: readonly string[];
  /** How many seeds ran. */
  readonly seeds: number;
};

/** The seeds to try: at most `seedsMax` from `fromSeed` on, while `shouldContinue` returns `true`. */
export type SeedRange = { readonly fromSeed: number; readonly seedsMax: number } & Supervision;

/** Runs seeds with the mutant until one fails. `found` is `null` if none did. */
export function firstFailure(
  { laws, needsCoordination }: Mutant,
  { fromSeed, seedsMax, shouldContinue = () => true, onRun }: SeedRange,
): { readonly seeds: number; readonly found: { readonly seed: number; readonly failure: Failure } | null } {
  let seeds = 0;
  while (seeds < seedsMax && shouldContinue()) {
    const seed = fromSeed + seeds;
    seeds += 1;
    // Without the service, the rule is never used.
    if (needsCoordination === true && drawScenario(seed, readyBenches()).coordination === null) continue;
    onRun?.(seed, null);
    const { failure } = runSeed(seed, { laws });
    if (failure !== null) return { seeds, found: { seed, failure } };
  }
  return { seeds, found: null };
}

/** Finds the first seed that catches the mutant, and the few faults that it needs. */
export function hunt(mutant: Mutant, range: SeedRange): MutantReport {
  const { name, section, consequence, laws } = mutant;
  const { seeds, found } = firstFailure(mutant, range);
  const about = { name, section, consequence, seeds };
  if (found === null) {
    return { ...about, caught: false, seed: null, by: null, detail: null, faultNumbers: [], faults: [] };
  }
  const { failure, faultNumbers, faults } = shrink(found.seed, found.failure, { ...range, laws });
  return { ...about, caught: true, seed: found.seed, by: failure.by, detail: failure.detail, faultNumbers, faults };
}
