/** The decisions of a mutant: the calls in which its broken rule and the correct one give different results. */

import { restoreRules } from "../device/backup/rules.ts";
import { type Laws, lawful, type Review } from "./laws.ts";
import { simServices } from "./services/services.ts";

/** A call of a broken rule, with both results. */
export type Decision = { readonly given: readonly unknown[]; readonly broken: unknown; readonly correct: unknown };

/**
 * A mutant's laws that ask `isBroken` at each decision which of the two results counts. While it returns true, a run is
 * the same as with `laws`.
 */
export function withChoice(laws: Laws, isBroken: (decision: Decision) => boolean): Laws {
  function chosen(broken: unknown, correct: unknown): unknown {
    if (broken === correct) return broken;
    if (typeof broken === "function" && typeof correct === "function") {
      return (...given: readonly unknown[]): unknown => {
        const decision = { given, broken: broken(...given), correct: correct(...given) };
        return isSame(decision.broken, decision.correct) || isBroken(decision) ? decision.broken : decision.correct;
      };
    }
    if (!isObject(broken) || !isObject(correct)) return broken;
    return Object.fromEntries(Object.keys(broken).map((name) => [name, chosen(broken[name], correct[name])]));
  }
  // `chosen` keeps the shape of a set of rules.
  const review: Review = <Set>(broken: Set, correct: Set) => chosen(broken, correct) as Set;
  const services = simServices.map(({ name, rules }) => [name, review(laws.services?.[name] ?? rules, rules)]);
  return {
    rules: () => review(laws.rules(), lawful.rules()),
    sessionRules: review(laws.sessionRules, lawful.sessionRules),
    memberRules: review(laws.memberRules, lawful.memberRules),
    upkeepRules: review(laws.upkeepRules, lawful.upkeepRules),
    restoreRules: review(laws.restoreRules ?? restoreRules, restoreRules),
    machines: (monotonicUs) => laws.machines(monotonicUs, review),
    services: Object.fromEntries(services),
  };
}

/** Fills in the `decision` of a mutant. */
export function describeDecision(template: string, { given, broken, correct }: Decision): string {
  const values: Readonly<Record<string, unknown>> = { ...Object.fromEntries(given.entries()), broken, correct };
  return template.replaceAll(/\{(\w+)\}/g, (_, name: string) => String(values[name]));
}

function isSame(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (!isObject(one) || !isObject(other) || one.constructor !== other.constructor) return false;
  if (one instanceof Map && other instanceof Map) return isSame([...one], [...other]);
  const names = Object.keys(one);
  return names.length === Object.keys(other).length && names.every((name) => isSame(one[name], other[name]));
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}
