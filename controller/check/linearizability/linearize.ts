/**
 * Decides whether one order of the operations on a key explains all results, where each operation takes effect at one
 * moment between its invocation and its completion. Shortcuts come first, then searches take turns: see decision 0009.
 */

import { grouped } from "../../base/words.ts";
import type { Operation } from "../history/operations.ts";
import { breadthFirst } from "./breadth-first/search.ts";
import type { Budget } from "./budget.ts";
import { depthFirst, type Strategy } from "./depth-first/search.ts";
import { type Plan, planOf } from "./plan.ts";
import { explains } from "./replay.ts";
import type { Outcome, Refutation, Search } from "./search.ts";
import { findSourceless } from "./sources.ts";
import { decideUnique } from "./unique-values.ts";
import { endOf, searchAround } from "./window.ts";

/** The verdict on one key. */
export type KeyVerdict = { readonly verdict: "valid" } | Refutation | Undecided;

/** A key without a verdict. Both texts are parts of a sentence: which limit was reached, and how far the searches came. */
export type Undecided = { readonly verdict: "unknown"; readonly reason: string; readonly extent: string };

/** Checks the operations of one key, given in the order of their invocations. */
export function linearize(operations: readonly Operation[], budget: Budget): KeyVerdict {
  const plan = planOf(operations);
  const turns = new Turns(operations, plan, budget);
  const outcome = findSourceless(plan) ?? decideUnique(plan) ?? turns.run();
  if (outcome.verdict === "invalid") return outcome;
  if (outcome.verdict === "unknown") return { ...outcome, extent: extentOf(operations, turns.reachedLine) };
  if (
    explains(
      outcome.order.map(({ operation }) => operation),
      operations,
    )
  )
    return { verdict: "valid" };
  const reason = "the order that was found failed its verification, which is a bug in Adrift";
  return { verdict: "unknown", reason, extent: extentOf(operations, 0) };
}

function extentOf(operations: readonly Operation[], line: number): string {
  const answers = operations.filter(({ outcome, invokeLine }) => outcome === "ok" && invokeLine > 0);
  return `the first ${grouped(answers.filter((each) => endOf(each) < line).length)} of ${grouped(answers.length)} answers have an order`;
}

/** A search, and how many configurations it may still explore in this round. It is negative after a long step. */
type Runner = { readonly search: Search; credit: number };

/** Gives each search the same number of configurations in each round, until one decides. */
class Turns {
  /** Some search has explained all answers before this line. */
  reachedLine = 0;
  readonly #operations: readonly Operation[];
  readonly #plan: Plan;
  readonly #budget: Budget;
  readonly #runners = new Map<Strategy | "breadth" | "window", Runner>();
  /** Why the breadth-first search has given up. */
  #reason = "";

  constructor(operations: readonly Operation[], plan: Plan, budget: Budget) {
    this.#operations = operations;
    this.#plan = plan;
    this.#budget = budget;
  }

  run(): Outcome {
    // Only the breadth-first search looks ahead to find the order of appends and adds.
    for (const name of this.#plan.grows
      ? (["breadth", "lazy", "eager"] as const)
      : (["lazy", "breadth", "eager"] as const)) {
      const search = name === "breadth" ? breadthFirst(this.#plan, this.#budget) : this.#depthFirst(name);
      this.#runners.set(name, { search, credit: 0 });
    }
    for (let windowLine = 0; this.#runners.size > 0;) {
      const lineBefore = this.reachedLine;
      const outcome = this.#round();
      if (outcome !== null) return outcome;
      // No search passes a contradiction, so there may be one where all are stuck.
      if (this.reachedLine !== windowLine && (this.reachedLine === lineBefore || this.#runners.size === 0)) {
        windowLine = this.reachedLine;
        this.#runners.set("window", { search: searchAround(this.#operations, windowLine, this.#budget), credit: 0 });
      }
    }
    return { verdict: "unknown", reason: this.#reason };
  }

  #round(): Outcome | null {
    for (const [name, runner] of this.#runners) {
      const outcome = this.#turn(runner);
      if (outcome !== null && outcome.verdict !== "unknown") return outcome;
      if (this.#budget.isSpent) return { verdict: "unknown", reason: this.#budget.reason };
      if (outcome === null) continue;
      this.#runners.delete(name);
      if (name === "breadth") this.#reason = outcome.reason;
    }
    return null;
  }

  /** A turn is long enough for a search that meets no difficulty, so the others usually never start. */
  #turn(runner: Runner): Outcome | null {
    const { steps, grows } = this.#plan;
    const end = this.#budget.explored + runner.credit + 64 + steps.length * (grows ? 4 : 1);
    while (this.#budget.explored < end) {
      const next = runner.search.next();
      if (next.done === true) return next.value;
      if (next.value <= this.reachedLine) continue;
      this.reachedLine = next.value;
      const firstLine = steps[0]?.invoke ?? 0;
      this.#budget.progress.shareOfKey = Math.min(
        1,
        (next.value - firstLine) / (1 + (steps.at(-1)?.invoke ?? 0) - firstLine),
      );
    }
    runner.credit = end - this.#budget.explored;
    return null;
  }

  /** The values that one search invents must not count against the limit of another. */
  *#depthFirst(strategy: Strategy): Search {
    return yield* depthFirst(this.#plan.grows ? planOf(this.#operations) : this.#plan, this.#budget, strategy);
  }
}
