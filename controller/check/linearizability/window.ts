/**
 * Looks for a contradiction among a few operations, while assuming less about all others.
 *
 * Leaving out an operation must not create a new contradiction: without the write of 7, a read of 7 would look wrong. So an
 * operation is never assumed not to have happened. Instead, less is assumed about it:
 *
 * - a read (or a cas that did not swap) is dropped, as it only constrains;
 * - any other operation is doubted: it may or may not have taken effect between its invocation and its completion, and its
 *   result is ignored.
 *
 * If no order explains the history even so, the operations that are still believed contradict each other, whatever the
 * others did. As none of the others need have taken effect, the believed ones are contradictory by themselves.
 */

import type { Operation } from "../history/operations.ts";
import { breadthFirst } from "./breadth-first/search.ts";
import type { Budget } from "./budget.ts";
import { isCertain, type Plan, planOf } from "./plan.ts";
import { type Search, withoutProgress } from "./search.ts";
import { findSourceless } from "./sources.ts";
import { decideUnique } from "./unique-values.ts";
import { absent, type State, unobserved } from "./values.ts";

/** A history that has an order if the whole history has one. */
export type Relaxed = {
  readonly operations: readonly Operation[];
  readonly doubted: ReadonlySet<Operation>;
  /** What the key holds at the beginning: nothing, or any value. */
  readonly beginning: "absent" | "any";
};

/** How many operations around a place are tried without the history before them. */
export const windowMax = 1_024;

/** Tries ever larger windows around a line. It can only refute. */
export function* searchAround(operations: readonly Operation[], line: number, budget: Budget): Search {
  const believable = farthestFirst(operations, line);
  for (let count = 4; count < Math.min(windowMax, 2 * believable.length); count *= 2) {
    const outcome = yield* withoutProgress(searchRelaxed(windowOf(operations, believable.slice(-count)), budget));
    if (outcome.verdict !== "valid") return outcome;
  }
  return { verdict: "unknown", reason: "no short part of the history is contradictory" };
}

/** Searches for an order of a relaxed history. */
export function* searchRelaxed({ operations, doubted, beginning }: Relaxed, budget: Budget): Search {
  const plan = planOf(operations, doubted);
  const beginnings = beginning === "absent" ? [absent] : beginningsOf(plan);
  if (beginnings === null) return { verdict: "unknown", reason: "the key has too many possible initial states" };
  const shortcut = findSourceless(plan, beginnings) ?? (beginning === "absent" ? decideUnique(plan) : null);
  return shortcut ?? (yield* breadthFirst(plan, budget, beginnings));
}

/** The history `all`, of which only some operations are believed. */
export function believing(all: readonly Operation[], believed: readonly Operation[]): Relaxed {
  const kept = new Set(believed);
  const operations = all.filter((operation) => kept.has(operation) || canChange(operation));
  return { operations, doubted: new Set(operations.filter((operation) => !kept.has(operation))), beginning: "absent" };
}

/** The same from any initial state. This is faster to search, as only operations around the believed ones matter. */
export function windowOf(all: readonly Operation[], believed: readonly Operation[]): Relaxed {
  const first = believed.reduce((line, { invokeLine }) => Math.min(line, invokeLine), Number.POSITIVE_INFINITY);
  const last = believed.reduce((line, each) => Math.max(line, endOf(each)), 0);
  const meanwhile = all.filter((each) => each.outcome !== "fail" && endOf(each) > first && each.invokeLine < last);
  return { ...believing(meanwhile, believed), beginning: "any" };
}

/** The line by which an operation has certainly taken effect. */
export function endOf({ outcome, completeLine }: Operation): number {
  return outcome === "ok" ? (completeLine ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY;
}

/** The operations with a known outcome, sorted so that those closest to `line` come last. */
export function farthestFirst(operations: readonly Operation[], line: number): Operation[] {
  const distance = ({ completeLine }: Operation): number => Math.abs((completeLine ?? 0) - line);
  return operations.filter(({ outcome }) => outcome === "ok").sort((a, b) => distance(b) - distance(a));
}

function canChange({ op, result }: Operation): boolean {
  return op !== "read" && !(op === "cas" && result === false);
}

/**
 * The initial states that must be tried if the key may begin in any state; `null` if they are too many to list.
 *
 * The first step that requires a certain state either finds it at the beginning or finds what a setter left. In the
 * first case, optional steps before it need not have happened, so it suffices to begin with each required state. In
 * the second case, any other initial state will do.
 *
 * A cas that did not swap is the exception: it can show that the required state came later. An optional swap may have
 * brought it, so the state that such a swap expects is tried as well.
 */
function beginningsOf({ steps, values, grows }: Plan): readonly State[] | null {
  const states = new Set<State>([absent, unobserved]);
  const hasFailedCas = steps.some(({ action }) => action.kind === "differs");
  for (const step of steps) {
    const { action } = step;
    if (hasFailedCas && action.kind === "swap") states.add(action.from);
    if (!isCertain(step)) continue;
    switch (action.kind) {
      case "set":
      case "remove":
        break;
      case "equals":
        states.add(action.state);
        break;
      case "swap":
        states.add(action.from);
        break;
      case "differs":
        // An optional step may have made the difference. In a register, `unobserved` makes it too.
        if (grows) return null;
        break;
      case "add": {
        if (action.result === null) return null;
        const before = action.result - action.amount;
        // Sums of fractions are inexact: several numbers are possible before the add.
        if (![action.amount, action.result, before].every(Number.isSafeInteger)) return null;
        states.add(values.stateOf(before));
        break;
      }
      case "append":
        if (action.result === null) return null;
        states.add(values.stateOf(action.result.slice(0, Math.max(0, action.result.length - action.text.length))));
        break;
      default:
        return action satisfies never;
    }
  }
  return [...states];
}
