/**
 * The depth-first search for an order (Wing and Gong, with Lowe's cache). It is the best at finding one, since it
 * follows a single order as long as that works. Three rules remove choices without losing an order:
 *
 * - An observer takes effect as soon as the state allows it.
 * - Of the open steps that do the same, only the one that completes first is tried.
 * - A counter that can only rise must not pass the number that an open step has found.
 */

import { type Action, isPossible, leftBy, next } from "../actions.ts";
import type { Budget } from "../budget.ts";
import type { Plan, Step } from "../plan.ts";
import type { Outcome, Search } from "../search.ts";
import { type Move, Path } from "./path.ts";
import { Visited } from "./visited.ts";

/**
 * Which step is tried first.
 *
 * - `eager`: the one that was invoked first. This suits indefinite steps that took effect soon.
 * - `lazy`: the one that completes first, or what it needs. It returns to a configuration only with fewer indefinite
 *   steps spent, whichever these are. So it may miss an order, but does not try all their subsets.
 */
export type Strategy = "eager" | "lazy";

/** Searches from an absent key. It adds the values that it reaches to the plan. */
export function depthFirst(plan: Plan, budget: Budget, strategy: Strategy): Search {
  return new Descent(plan, budget, strategy).run();
}

/** Looking at so many steps takes about as long as one configuration of the breadth-first search. */
const looksPerConfiguration = 256;
/** What a move costs beside its choice. */
const looksPerMove = 4;
/** The limits on memory, as multiples of `frontierMax` and `valuesMax`. */
const visitedPerFrontier = 650;
const charactersPerValue = 64;

/** Ranks below and above all others. The only choice has the last rank. */
const untried = -2;
const lastRank = Number.MAX_SAFE_INTEGER;

class Descent {
  readonly #plan: Plan;
  readonly #budget: Budget;
  readonly #isLazy: boolean;
  readonly #path: Path;
  readonly #visited = new Visited();
  /** Above all lines. */
  readonly #lineSpan: number;
  /** All steps that complete after this line observe a counter or raise it. */
  readonly #risesAfterLine: number;
  /** The rank of the last choice that has failed at the end of the path. */
  #triedRank = untried;
  /** The latest step that was ever due. */
  #farthest: Step | undefined;
  /** The work that the budget has not counted yet. */
  #looks = 0;

  constructor(plan: Plan, budget: Budget, strategy: Strategy) {
    this.#plan = plan;
    this.#budget = budget;
    this.#isLazy = strategy === "lazy";
    this.#path = new Path(plan);
    this.#risesAfterLine = plan.steps.reduce(
      (line, { role, action, complete }) =>
        role === "observer" || (action.kind === "add" && action.amount >= 0) ? line : Math.max(line, complete),
      0,
    );
    this.#lineSpan = 2 + plan.steps.reduce((line, step) => Math.max(line, lastLineOf(step)), 0);
  }

  *run(): Search {
    for (;;) {
      const outcome = this.#advance();
      if (outcome !== null) return outcome;
      for (; this.#looks > 0; this.#looks -= looksPerConfiguration) this.#budget.take();
      const reason = this.#limitReached();
      if (reason !== null) return { verdict: "unknown", reason };
      yield this.#farthest?.complete ?? 0;
    }
  }

  #advance(): Outcome | null {
    const path = this.#path;
    for (; this.#looks < looksPerConfiguration; this.#looks += looksPerMove) {
      const { due } = path;
      if (due === undefined) return { verdict: "valid", order: path.taken.map(({ step }) => step) };
      if (this.#farthest === undefined || due.complete > this.#farthest.complete) this.#farthest = due;
      const choice = this.#choose(due);
      if (choice !== null) path.take(choice);
      const move = choice ?? path.takeBack();
      if (move === undefined) return this.#exhausted(this.#farthest);
      this.#triedRank = move.isTaken ? untried : move.rank;
      if (!this.#isLazy || move.step.group < 0) this.#visited.change(move, move.isTaken ? 1 : -1);
    }
    return null;
  }

  #exhausted({ operation }: Step): Outcome {
    return this.#isLazy && this.#plan.groups.length > 0
      ? { verdict: "unknown", reason: "the search needs other choices of unanswered operations" }
      : { verdict: "invalid", at: operation };
  }

  /** The next move to try, with its rank set; `null` if the path must go back. */
  #choose(due: Step): Move | null {
    if (this.#triedRank === lastRank) return null;
    if (this.#triedRank === untried) {
      const observer = this.#possibleObserver(due);
      if (observer !== null) return observer;
      if (due.complete > this.#risesAfterLine && this.#hasOvershot(due)) return null;
      if (!this.#visited.visit(this.#path.state, this.#path.spent)) return null;
    }
    for (;;) {
      const move = this.#bestUntried(due);
      if (move === null || !this.#hasEarlierTwin(move.step, due)) return move;
      this.#triedRank = move.rank;
    }
  }

  #possibleObserver(due: Step): Move | null {
    for (let move = this.#path.firsts[0]; move && move.step.invoke < due.complete; move = move.later) {
      this.#looks += 1;
      if (move.step.role !== "observer" || !this.#isPossible(move.step.action)) continue;
      move.rank = lastRank;
      return move;
    }
    return null;
  }

  #hasOvershot(due: Step): boolean {
    const { values } = this.#plan;
    const number = values.valueOf(this.#path.state);
    if (typeof number !== "number") return false;
    for (let move = this.#path.firsts[0]; move && move.step.invoke < due.complete; move = move.later) {
      const { action } = move.step;
      if (action.kind === "add" && action.result !== null && number + action.amount > action.result) return true;
      const read = action.kind === "equals" ? values.valueOf(action.state) : null;
      if (typeof read === "number" && number > read) return true;
    }
    return false;
  }

  #bestUntried(due: Step): Move | null {
    const { firsts } = this.#path;
    let best: Move | null = null;
    for (let move = firsts[0]; move && move.step.invoke < due.complete; move = move.later) {
      best = this.#better(best, move, due);
    }
    if (this.#isLazy && best !== null && best.rank < tiers.indefiniteHelp * this.#lineSpan) return best;
    for (let list = 1; list < firsts.length; list += 1) {
      const move = firsts[list];
      if (move && move.step.invoke < due.complete) best = this.#better(best, move, due);
    }
    this.#looks += firsts.length >> 2;
    return best;
  }

  #better(best: Move | null, move: Move, due: Step): Move | null {
    const { step } = move;
    this.#looks += 1;
    if (!this.#isPossible(step.action)) return best;
    // After an indefinite step that nothing has observed, a setter would only waste it.
    if (this.#isLazy && step.role === "setter" && (this.#path.taken.at(-1)?.step.group ?? -1) >= 0) return best;
    move.rank = this.#isLazy ? this.#tierOf(step, due) * this.#lineSpan + lastLineOf(step) : step.invoke;
    return move.rank > this.#triedRank && (best === null || move.rank < best.rank) ? move : best;
  }

  #tierOf(step: Step, due: Step): number {
    if (step === due) return tiers.due;
    const isDefinite = step.group < 0;
    if (due.role === "setter") {
      if (!isDefinite) return tiers.indefinite;
      return step.role === "changer" ? tiers.lastChance : tiers.definite;
    }
    const { values } = this.#plan;
    if (!isPossible(due.action, next(step.action, this.#path.state, values), values)) {
      return isDefinite ? tiers.definite : tiers.indefinite;
    }
    // A setter is possible in any state, so it is kept for later.
    return (isDefinite ? tiers.definiteHelp : tiers.indefiniteHelp) + (step.role === "setter" ? 1 : 0);
  }

  /** Only for a step that is possible now. */
  #hasEarlierTwin({ action, complete }: Step, due: Step): boolean {
    const left = leftBy(action);
    if (left === null || complete === due.complete) return false;
    for (let move = this.#path.firsts[0]; move && move.step.invoke < due.complete; move = move.later) {
      const other = move.step.action;
      if (move.step.complete >= complete || other.kind !== action.kind) continue;
      if (leftBy(other) === left && this.#isPossible(other)) return true;
    }
    return false;
  }

  #isPossible(action: Action): boolean {
    return isPossible(action, this.#path.state, this.#plan.values);
  }

  #limitReached(): string | null {
    if (this.#budget.isSpent) return this.#budget.reason;
    const { frontierMax, valuesMax } = this.#budget.limits;
    const { values, valuesNamed, charactersNamed } = this.#plan;
    if (values.size - valuesNamed + (values.characters - charactersNamed) / charactersPerValue > valuesMax) {
      return `the search needs more than ${valuesMax} values that no client observed`;
    }
    const visitedMax = frontierMax * visitedPerFrontier;
    return this.#visited.size > visitedMax
      ? `the search needs to remember more than ${visitedMax} configurations`
      : null;
  }
}

/** The preferences of the lazy strategy. A changer has its last chance before a due setter; help makes the due step possible. */
const tiers = { lastChance: 0, due: 1, definiteHelp: 2, indefiniteHelp: 4, definite: 6, indefinite: 7 } as const;

function lastLineOf({ group, invoke, complete }: Step): number {
  return group < 0 ? complete : invoke;
}
