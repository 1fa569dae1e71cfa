/** Finds mutants by name, and seeds with which a client observes the damage. */

import { findWord } from "../../device/spelling/words.ts";
import type { Replication } from "../../hardware/model.ts";
import { unknownName } from "../../hardware/suggestion.ts";
import { appliesTo, type Mutant } from "../../sim/laws.ts";
import { allMutants, mutantNamed } from "../../sim/mutants.ts";
import { type Shell, UserError } from "../base/shell.ts";
import { hasWrongAnswer } from "../experiment/services/check-history.ts";
import { services } from "../experiment/services/services.ts";
import type { Prepared } from "./prepare.ts";
import { simulateWithProgress } from "./simulated.ts";

/** @throws {UserError} for an unknown name, with suggestions; `others` are further values that the option accepts. */
export function findMutant(name: string, others: readonly string[] = []): Mutant {
  const known = [...others, ...allMutants.map((each) => each.name)];
  const mutant = mutantNamed(findWord(name, known) ?? name);
  if (mutant !== undefined) return mutant;
  throw new UserError(`With --mutant ${name}: ${unknownName("mutant", name, known)}`);
}

/** @throws {UserError} if the mutant would change nothing with this kind of replication. */
export function requireRule(mutant: Mutant, replication: Replication): void {
  if (appliesTo(mutant, replication)) return;
  const { name, replication: own } = mutant;
  throw new UserError(`The mutant ${name} breaks a rule that only ${own} replication has. Use --replication ${own}.`);
}

/** Most mutants do damage only if a fault comes at the right moment, so several seeds are tried. */
const seedsMax = 40;

/**
 * The first seed with which a client observes a wrong answer. Without one, the first that breaks an invariant, or 1.
 */
export async function findDamage(prepared: Prepared, mutant: Mutant, shell: Shell): Promise<number> {
  let withViolation: number | null = null;
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    const run = await simulateWithProgress({ ...prepared, settings: { seed }, mutant }, shell, () => undefined);
    if (run.interrupted || hasWrongAnswer(services, prepared, run.history)) return seed;
    if (run.violation !== null) withViolation ??= seed;
  }
  return withViolation ?? 1;
}
