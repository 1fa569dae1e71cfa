/** Hunts a mutant: runs seeds with its broken rule until a check detects it. */

import type { Replication } from "../../../hardware/model.ts";
import { lawful, type Mutant } from "../../../sim/laws.ts";
import { operatorMutants } from "../../../sim/operations/mutants.ts";
import { drawScenario } from "./scenario.ts";
import { failureOfSeed, isHostileSeed } from "./seed.ts";
import type { Failure } from "./seed-run.ts";
import { type Supervision, shrink } from "./shrink.ts";

export type MutantReport = {
  readonly name: string;
  readonly section: string;
  readonly consequence: string;
  readonly replication: Replication;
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
export type SeedRange = {
  readonly fromSeed: number;
  readonly seedsMax: number;
  readonly replication: Replication;
} & Supervision;

/**
 * Runs seeds with the mutant until one fails. `found` is `null` if none did. With `benchesFirst`, hostile seeds run only
 * after all others.
 */
export function firstFailure(
  mutant: Mutant,
  { fromSeed, seedsMax, replication, shouldContinue = () => true, onRun }: SeedRange,
  benchesFirst = false,
): { readonly seeds: number; readonly found: { readonly seed: number; readonly failure: Failure } | null } {
  let seeds = 0;
  for (const isTurnOf of benchesFirst ? [(seed: number) => !isHostileSeed(seed), isHostileSeed] : [() => true]) {
    for (let seed = fromSeed; seed < fromSeed + seedsMax && shouldContinue(); seed += 1) {
      if (!isTurnOf(seed)) continue;
      seeds += 1;
      if (!usesRuleOf(mutant, seed)) continue;
      onRun?.(seed, null);
      const failure = failureOfSeed(seed, mutant.laws, replication);
      if (failure !== null) return { seeds, found: { seed, failure } };
    }
  }
  return { seeds, found: null };
}

/** Whether the part with the broken rule runs in this seed. */
function usesRuleOf(mutant: Mutant, seed: number): boolean {
  const { laws, service } = mutant;
  if (isHostileSeed(seed)) return laws.rules !== lawful.rules;
  if (operatorMutants.includes(mutant)) return drawScenario(seed).hasOperator;
  return service === undefined || drawScenario(seed).service?.name === service;
}

/** Finds a seed that catches the mutant, and the few faults that it needs. Prefers a bench, whose run the page can show. */
export function hunt(mutant: Mutant, range: SeedRange): MutantReport {
  const { name, section, consequence, laws } = mutant;
  const { seeds, found } = firstFailure(mutant, range, true);
  const about = { name, section, consequence, replication: range.replication, seeds };
  if (found === null) {
    return { ...about, caught: false, seed: null, by: null, detail: null, faultNumbers: [], faults: [] };
  }
  const { failure, faultNumbers, faults } = shrink(found.seed, found.failure, { ...range, laws });
  return { ...about, caught: true, seed: found.seed, by: failure.by, detail: failure.detail, faultNumbers, faults };
}
