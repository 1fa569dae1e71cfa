/**
 * Finds an order where states seldom recur, as in a list, and many calls have no answer. The other searches get lost
 * there, since each order of each subset of those calls leads to a new state.
 *
 * This one takes its best order so far, and tries variations of it. Each deviation has a cost, and each round allows
 * more. When a variation gets farther, or closer to the answer that is due, it becomes the best order.
 */

import type { TimedCall } from "./calls.ts";
import { type Orders, type Prefix, reachOf } from "./orders.ts";

/** Each unit stands for half the likelihood. Going back, and the age of an unanswered call, add their logarithms. */
const costs = { otherAnswered: 2, addUnanswered: 1, dropUnanswered: 2, goToSource: 1 } as const;
/** Reached only where there are hardly any choices. */
const allowanceMax = 64;
/** Bounds the memory of a round. */
const branchesMax = 500_000;
/** A shorter answer, such as a number, is no closer to the right one for sharing characters with it. */
const comparedLengthMin = 16;
/** A word in more inputs than this, such as their type, does not point to one of them. */
const sourcesMax = 2;

/** Extends `orders.farthest`, and pauses often. It ends when it gives up, which does not show that there is no order. */
export function* repair<State, Input, Output>(
  orders: Orders<State, Input, Output>,
  from: Prefix<State, Input, Output>,
): Generator<void, void, void> {
  const variations = new Variations(orders, from);
  for (let allowance = 0; allowance <= allowanceMax;) {
    allowance = (yield* variations.improve(allowance)) ? 0 : allowance + 1;
  }
}

/** The calls that follow in the best order. A variation keeps to them, unless it pays. */
type Plan<Input, Output> = {
  readonly call: TimedCall<Input, Output>;
  readonly rest: Plan<Input, Output>;
  readonly length: number;
} | null;

type Branch<State, Input, Output> = {
  readonly prefix: Prefix<State, Input, Output>;
  readonly plan: Plan<Input, Output>;
  /** What is left of the allowance. */
  readonly left: number;
};

class Variations<State, Input, Output> {
  readonly #orders: Orders<State, Input, Output>;
  /** For each unanswered call, how many answered ones started before it. */
  readonly #startedBefore = new Map<TimedCall<Input, Output>, number>();
  /** For each word in an input, the same number for the calls that have it. */
  readonly #sources = new Map<string, number[]>();
  #best: Prefix<State, Input, Output>;
  /** The `#distanceOf` the best order; `null` until it is needed. */
  #bestDistance: number | null = null;

  constructor(orders: Orders<State, Input, Output>, from: Prefix<State, Input, Output>) {
    this.#orders = orders;
    this.#best = from;
    let started = 0;
    for (const call of orders.unanswered) {
      while ((orders.answered[started]?.start ?? Infinity) < call.start) started += 1;
      this.#startedBefore.set(call, started);
    }
    for (const [call, place] of [...this.#startedBefore, ...orders.answered.map((call, at) => [call, at] as const)]) {
      for (const word of wordsIn(call.input.text)) {
        const places = this.#sources.get(word) ?? [];
        if (places.length <= sourcesMax) this.#sources.set(word, [...places, place]);
      }
    }
  }

  /** Tries the variations within the allowance, from the end backwards. Returns whether one has become the best order. */
  *improve(allowance: number): Generator<void, boolean, void> {
    const mostLeft = new Map<string, number>();
    const sources = allowance < costs.goToSource ? [] : this.#sourcesOfDue();
    let plan: Plan<Input, Output> = null;
    for (let prefix: Prefix<State, Input, Output> | null = this.#best; prefix !== null; prefix = prefix.before) {
      const back: number = plan?.length ?? 0;
      const placed = placedIn(prefix);
      const shortcuts = sources.map((place) => costs.goToSource + Math.log2(1 + Math.abs(placed - place)));
      const left = allowance - Math.min(Math.log2(1 + back), ...shortcuts);
      if (left < 0 && sources.every((place) => place >= placed)) break;
      const stack: Branch<State, Input, Output>[] = left < 0 ? [] : [{ prefix, plan, left }];
      for (let branch = stack.pop(); branch !== undefined; branch = stack.pop()) {
        const key = [
          branch.prefix.state.id,
          branch.plan?.length,
          ...branch.prefix.open.map(({ index }) => index),
        ].join();
        if ((mostLeft.get(key) ?? -1) >= branch.left) continue;
        if (mostLeft.set(key, branch.left).size > branchesMax) return false;
        if (this.#adopt(branch.prefix)) return true;
        stack.push(...this.#branchesAfter(branch).sort((one, other) => one.left - other.left));
        yield;
      }
      if (prefix.call !== null) plan = { call: prefix.call, rest: plan, length: back + 1 };
    }
    return false;
  }

  /** Where the values of a short answer were put in. A queue shows a wrong choice only long after it. */
  #sourcesOfDue(): readonly number[] {
    const places = wordsIn(this.#best.open[0]?.answer ?? null)
      .map((word) => this.#sources.get(word) ?? [])
      .flatMap((some) => (some.length > sourcesMax ? [] : some));
    return places.length > sourcesMax ? [] : places;
  }

  #adopt(prefix: Prefix<State, Input, Output>): boolean {
    const gain = reachOf(prefix) - reachOf(this.#best);
    if (gain < 0 || prefix === this.#best) return false;
    const distance = gain > 0 ? null : this.#distanceOf(prefix);
    if (distance !== null) {
      this.#bestDistance ??= this.#distanceOf(this.#best);
      if (distance >= this.#bestDistance) return false;
    }
    [this.#best, this.#bestDistance] = [prefix, distance];
    return true;
  }

  /** How far the model's answer to the call that is due is from the recorded one. */
  #distanceOf({ state, open: [due] }: Prefix<State, Input, Output>): number {
    const recorded = due?.answer ?? "";
    if (due === undefined || recorded.length < comparedLengthMin) return 0;
    return Math.min(...this.#orders.answersTo(state, due).map((answer) => distanceBetween(answer, recorded)));
  }

  #branchesAfter({ prefix, plan: given, left }: Branch<State, Input, Output>): Branch<State, Input, Output>[] {
    const orders = this.#orders;
    let plan = given;
    // A deviation may have placed a call early.
    while (plan?.call.outcome === "ok" && !prefix.open.includes(plan.call)) plan = plan.rest;
    const branches: Branch<State, Input, Output>[] = [];
    const add = (longer: Prefix<State, Input, Output>, cost: number): void => {
      const rest = plan !== null && plan.call === longer.call ? plan.rest : plan;
      branches.push({ prefix: longer, plan: rest, left: left - cost });
    };
    const planned = plan?.call;
    const costOf = (call: TimedCall<Input, Output> | null): number =>
      call === null || call === planned ? 0 : costs.addUnanswered + Math.log2(1 + this.#ageOf(call, prefix));
    if (plan?.call.outcome === "info") {
      const kept = orders.withUnanswered(prefix, (call) => call === planned);
      const cost = kept.length > 0 ? costs.dropUnanswered : 0;
      if (cost <= left) branches.push({ prefix, plan: plan.rest, left: left - cost });
      for (const longer of kept) add(longer, 0);
    } else {
      // The first call that can follow is free.
      for (const call of new Set(planned === undefined ? prefix.open : [planned, ...prefix.open])) {
        const cost = branches.length > 0 ? costs.otherAnswered : 0;
        if (cost <= left) for (const longer of orders.withAnswered(prefix, call)) add(longer, cost);
      }
    }
    if (left < costs.addUnanswered) return branches;
    for (const longer of orders.withUnanswered(prefix, (call) => call !== planned && costOf(call) <= left)) {
      add(longer, costOf(longer.call));
    }
    return branches;
  }

  /** How many calls have been placed since this one started. Most take effect at once, or never. */
  #ageOf(call: TimedCall<Input, Output>, prefix: Prefix<State, Input, Output>): number {
    return Math.max(0, placedIn(prefix) - (this.#startedBefore.get(call) ?? 0));
  }
}

function placedIn({ started, open }: Prefix<unknown, unknown, unknown>): number {
  return started - open.length;
}

function wordsIn(text: string | null): readonly string[] {
  return [...new Set(text?.match(/[\w.-]+/g))];
}

/** The characters of both texts between their common beginning and their common end. */
function distanceBetween(one: string, other: string): number {
  const lengthMin = Math.min(one.length, other.length);
  let [head, tail] = [0, 0];
  while (head < lengthMin && one[head] === other[head]) head += 1;
  while (head + tail < lengthMin && one.at(-1 - tail) === other.at(-1 - tail)) tail += 1;
  return one.length + other.length - 2 * (head + tail);
}
