/** Searches for a complete order. As for registers, several take turns: see decision 0009. */

import type { VerdictName } from "../check.ts";
import type { Budget } from "../linearizability/budget.ts";
import { searchByGrowth } from "./growth.ts";
import type { GuardedModel } from "./guarded-model.ts";
import { type Orders, type Prefix, reachOf } from "./orders.ts";
import { repair } from "./repair.ts";

/** Pauses often. Returns whether it has tried all orders, and `false` if it has given up. */
type Search = Generator<void, boolean, void>;
type AnyPrefix = Prefix<unknown, unknown, unknown>;

/** How many prefixes a search may remember, as a multiple of `frontierMax`. */
const prefixesPerFrontier = 25;
/** Where `guided` is needed, the others seldom succeed. So it has longer turns, until no search advances for so many steps. */
const guidedShare = { factor: 6, stalledStepsMax: 200_000 } as const;
/** For so many steps without progress, only exhaustive searches may conclude that there is no order. */
const exactSteps = 10_000;

/**
 * Extends `orders.farthest` until it is complete, no order is left, or a limit is reached.
 *
 * @returns `outgrown` if no order is left by the argument of `searchByGrowth`
 */
export function search<State, Input, Output>(
  model: GuardedModel<State, Input, Output>,
  orders: Orders<State, Input, Output>,
  budget: Budget,
): VerdictName | "outgrown" {
  const [broad, helper] = [breadthFirst(orders, budget), guided(model, orders, budget)];
  const searches = new Set([depthFirst(orders, budget, "lazy"), depthFirst(orders, budget, "eager"), broad, helper]);
  if (orders.unanswered.length === 0) searches.delete(helper);
  const stall = new Stall(orders, budget);
  while (searches.size > 0) {
    for (const each of searches) {
      // If all calls have answers, it saves only memory, so it waits until the others have given up.
      if (each === broad && orders.unanswered.length === 0 && searches.size > 1) continue;
      if (each === helper && !orders.hasManyStates && searches.size > 1) continue;
      const factor = each === helper && stall.steps() < guidedShare.stalledStepsMax ? guidedShare.factor : 1;
      const turnEnd = budget.explored + factor * (64 + 4 * orders.answered.length);
      while (budget.explored < turnEnd && searches.has(each)) {
        const { done, value: hasTriedAll } = each.next();
        if (orders.farthest.open.length === 0) return "valid";
        if (hasTriedAll === true) return each === helper ? "outgrown" : "invalid";
        if (budget.isSpent || orders.isFull) return "unknown";
        if (done === true) searches.delete(each);
      }
    }
  }
  return "unknown";
}

/** Repairs an order. Once at each dead end that it cannot get past, it tries `searchByGrowth`. */
function* guided<State, Input, Output>(
  model: GuardedModel<State, Input, Output>,
  orders: Orders<State, Input, Output>,
  budget: Budget,
): Search {
  const stall = new Stall(orders, budget);
  let triedReach: number | null = null;
  for (let repairing = repair(orders, orders.empty); repairing.next().done !== true; yield) {
    if (stall.steps() <= exactSteps || triedReach === reachOf(orders.farthest)) continue;
    triedReach = reachOf(orders.farthest);
    const found = yield* searchByGrowth(model, orders, budget);
    if (found === "outgrown") {
      orders.extendFarthest();
      return true;
    }
    if (found !== null) repairing = repair(orders, found);
  }
  return false;
}

/**
 * Follows one order as long as that works. `eager` first tries the call that started first. `lazy` first tries the one
 * that ends first, and returns to a point only with fewer unanswered calls spent, so it may miss an order.
 */
export function* depthFirst<State, Input, Output>(
  orders: Orders<State, Input, Output>,
  budget: Budget,
  strategy: "lazy" | "eager",
): Search {
  const seen = new Seen(budget, strategy === "lazy" ? spendsNoMore : spendsSubset);
  function* continuations(prefix: Prefix<State, Input, Output>): Generator<Prefix<State, Input, Output>, undefined> {
    const calls = strategy === "lazy" ? prefix.open : prefix.open.toSorted((a, b) => a.start - b.start);
    for (const call of calls) {
      const longer = orders.withAnswered(prefix, call);
      if (longer.length > 0) yield* seen.addNew(longer);
    }
    if (orders.unanswered.length === 0) return;
    // All are remembered before any is followed, which ends each chain in which one overwrites another.
    yield* seen.addNew(orders.withUnanswered(prefix));
  }
  const path = seen.addNew([orders.empty]).map(continuations);
  for (let last = path.at(-1); last !== undefined; last = path.at(-1)) {
    const next = last.next().value;
    if (next === undefined) path.pop();
    else path.push(continuations(next));
    if (seen.size > prefixesPerFrontier * budget.limits.frontierMax + 2 * orders.answered.length) return false;
    yield;
  }
  return strategy === "eager" || orders.unanswered.length === 0;
}

/**
 * Extends all orders by one answered call at a time. It begins with those that have spent the fewest unanswered calls,
 * and so follows no prefix that a later one would cover. That makes it the best at showing that no order is left.
 */
export function* breadthFirst<State, Input, Output>(orders: Orders<State, Input, Output>, budget: Budget): Search {
  for (let level = [orders.empty]; level.length > 0;) {
    const [seen, seenNext] = [new Seen(budget, spendsSubset), new Seen(budget, spendsSubset)];
    const next: typeof level = [];
    let carried: typeof level = [];
    for (let taken = 0; taken < level.length || carried.length > 0;) {
      // Each level is built in the order of `spentCount`.
      const [from, spentCount] = [taken, (carried[0] ?? level[taken])?.spentCount];
      while (taken < level.length && level[taken]?.spentCount === spentCount) taken += 1;
      const batch = carried.concat(seen.addNew(level.slice(from, taken)));
      carried = [];
      for (const prefix of batch) {
        for (const call of prefix.open) next.push(...seenNext.addNew(orders.withAnswered(prefix, call)));
        carried.push(...seen.addNew(orders.withUnanswered(prefix)));
        if (seen.size + seenNext.size > prefixesPerFrontier * budget.limits.frontierMax) return false;
        yield;
      }
    }
    level = next;
  }
  return true;
}

/** Counts the steps since an order last got farther. */
class Stall {
  readonly #orders: { readonly farthest: Pick<AnyPrefix, "open"> };
  readonly #budget: Budget;
  #reach = Number.NEGATIVE_INFINITY;
  #exploredThen = 0;

  constructor(orders: { readonly farthest: Pick<AnyPrefix, "open"> }, budget: Budget) {
    this.#orders = orders;
    this.#budget = budget;
  }

  /** Notices progress only when it is called. */
  steps(): number {
    const reach = reachOf(this.#orders.farthest);
    if (reach > this.#reach) [this.#reach, this.#exploredThen] = [reach, this.#budget.explored];
    return this.#budget.explored - this.#exploredThen;
  }
}

type Spending = Pick<AnyPrefix, "spent" | "spentCount">;
type Covers = (known: Spending, other: Spending) => boolean;

/** An unanswered call need never take effect, so an order that has left more of them can do all that the other can. */
const spendsSubset: Covers = (known, other) => (known.spent & other.spent) === known.spent;
const spendsNoMore: Covers = (known, other) => known.spentCount <= other.spentCount;

/** Shared by all prefixes without unanswered calls, to save memory. It covers every other spending. */
const nothingSpent: readonly Spending[] = [{ spent: 0n, spentCount: 0 }];

/** So many comparisons take about as long as a step. */
const comparisonsPerStep = 16;

/** The prefixes that a search has reached, by their answered calls and their state. */
class Seen {
  /** A measure of memory, in which a prefix with many open calls counts several times. */
  size = 0;
  readonly #known = new Map<string, readonly Spending[]>();
  readonly #budget: Budget;
  readonly #covers: Covers;

  constructor(budget: Budget, covers: Covers) {
    this.#budget = budget;
    this.#covers = covers;
  }

  /** Remembers and returns the prefixes that no earlier one covers. */
  addNew<Some extends AnyPrefix>(prefixes: readonly Some[]): Some[] {
    return prefixes.filter(({ state, open, spent, spentCount }) => {
      // The first open call determines `started`.
      const key = [state.id, ...open.map(({ index }) => index)].join();
      const known = this.#known.get(key) ?? [];
      const spending = { spent, spentCount };
      for (let left = known.length; left > comparisonsPerStep; left -= comparisonsPerStep) this.#budget.take();
      if (known.some((each) => this.#covers(each, spending))) return false;
      const kept = known.filter((each) => !this.#covers(spending, each));
      this.#known.set(key, spentCount === 0 ? nothingSpent : kept.concat([spending]));
      this.size += 1 + (open.length >> 5);
      return true;
    });
  }
}
