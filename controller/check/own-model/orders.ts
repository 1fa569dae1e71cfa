/**
 * The beginnings of all orders of some calls, as a graph that searches walk. Three rules remove choices, and hold for
 * any model:
 *
 * - Of the open calls with equal input and output, only the one that ends first is tried.
 * - Of the unanswered calls with equal input, only the one that started first is tried.
 * - An unanswered call is not tried where it would change nothing.
 *
 * The rules for registers do not hold: a call that only reads in one state may write in another.
 */

import type { Budget } from "../linearizability/budget.ts";
import type { TimedCall } from "./calls.ts";
import type { GuardedModel, KeyedState } from "./guarded-model.ts";

/** A state, numbered in the order of discovery. */
export type NumberedState<State> = KeyedState<State> & {
  readonly id: number;
  /** How many prefixes have ended in it. */
  visits: number;
};

/** The beginning of an order that explains the answers in it. */
export type Prefix<State, Input, Output> = {
  /** Both are `null` in the empty order. */
  readonly before: Prefix<State, Input, Output> | null;
  readonly call: TimedCall<Input, Output> | null;
  readonly state: NumberedState<State>;
  /** The answered calls that real time allows next, by their ends. Empty if the order is complete. */
  readonly open: readonly TimedCall<Input, Output>[];
  /** The first so many answered calls are either in the order or open. */
  readonly started: number;
  /** A bit for each unanswered call in the order, and their count. */
  readonly spent: bigint;
  readonly spentCount: number;
};

/** A state counts as one more value for so many characters. */
const charactersPerValue = 128;

/** The graph for the calls of one part, given by their starts. It remembers how far any search has come. */
export class Orders<State, Input, Output> {
  readonly empty: Prefix<State, Input, Output>;
  readonly answered: readonly TimedCall<Input, Output>[];
  readonly unanswered: readonly TimedCall<Input, Output>[];
  /** The longest of the prefixes whose first open call ends latest. */
  farthest: Prefix<State, Input, Output>;
  /** The states of all prefixes with the same first open call as `farthest`. */
  readonly farthestStates = new Set<KeyedState<State>>();
  /** The kinds of calls that the model has allowed in some state. */
  readonly possibleKinds = new Set<number>();
  readonly #model: GuardedModel<State, Input, Output>;
  readonly #budget: Budget;
  readonly #states = new Map<string, NumberedState<State>>();
  /** The results of steps, by state and kind of call. Emptied when it is full. */
  readonly #steps = new Map<number, readonly NumberedState<State>[]>();
  readonly #kinds: number;
  #characters = 0;

  constructor(model: GuardedModel<State, Input, Output>, calls: readonly TimedCall<Input, Output>[], budget: Budget) {
    this.#model = model;
    this.#budget = budget;
    this.#kinds = calls.reduce((count, { kind }) => Math.max(count, kind + 1), 0);
    this.answered = calls.filter(({ outcome }) => outcome === "ok");
    this.unanswered = calls.filter(({ outcome }) => outcome === "info");
    const { open, started } = this.#refill([], 0);
    const state = this.#numbered(model.initial);
    this.empty = { before: null, call: null, state, open, started, spent: 0n, spentCount: 0 };
    this.farthest = this.empty;
    this.farthestStates.add(state);
  }

  /** Whether the states have reached their limit of memory. */
  get isFull(): boolean {
    return this.#states.size + this.#characters / charactersPerValue > this.#budget.limits.valuesMax;
  }

  /** Whether there are more states than one order can pass through. A register never has that many. */
  get hasManyStates(): boolean {
    return this.#states.size > this.answered.length + this.unanswered.length + 1;
  }

  /** The texts of all right answers to a call. It counts as a step. */
  answersTo(state: NumberedState<State>, call: TimedCall<Input, Output>): readonly string[] {
    this.#budget.take();
    return this.#model.answersTo(state, call);
  }

  /** The ways to continue with one of the open calls. */
  withAnswered(before: Prefix<State, Input, Output>, call: TimedCall<Input, Output>): Prefix<State, Input, Output>[] {
    if (before.open.find(({ kind }) => kind === call.kind) !== call) return [];
    return this.#statesAfter(before.state, call).map((state) => {
      const { open, started } = this.#refill(before.open.toSpliced(before.open.indexOf(call), 1), before.started);
      return this.#noted({ before, call, state, open, started, spent: before.spent, spentCount: before.spentCount });
    });
  }

  /** The ways to continue with any unanswered call, or with any of some. */
  withUnanswered(
    before: Prefix<State, Input, Output>,
    isWanted: (call: TimedCall<Input, Output>) => boolean = () => true,
  ): Prefix<State, Input, Output>[] {
    const { open, started, spent, spentCount } = before;
    const prefixes: Prefix<State, Input, Output>[] = [];
    const tried = new Set<number>();
    for (const [place, call] of this.unanswered.entries()) {
      if (call.start > reachOf(before)) break;
      if (tried.has(call.kind) || !isWanted(call)) continue;
      const more = spent | (1n << BigInt(place));
      if (more === spent) continue;
      tried.add(call.kind);
      for (const state of this.#statesAfter(before.state, call)) {
        if (state === before.state) continue;
        prefixes.push(this.#noted({ before, call, state, open, started, spent: more, spentCount: spentCount + 1 }));
      }
    }
    return prefixes;
  }

  /** Extends `farthest` until no open call can follow it, as is the case after an exhaustive search. */
  extendFarthest(): void {
    for (let before: Prefix<State, Input, Output> | null = null; before !== this.farthest;) {
      before = this.farthest;
      for (const call of before.open) this.withAnswered(before, call);
    }
  }

  /** Opens the calls that start before the first open one ends. */
  #refill(open: TimedCall<Input, Output>[], from: number): Pick<Prefix<State, Input, Output>, "open" | "started"> {
    for (let started = from; ; started += 1) {
      const call = this.answered[started];
      if (call === undefined || call.start > reachOf({ open })) return { open, started };
      open.splice(open.findLastIndex(({ end }) => end < call.end) + 1, 0, call);
    }
  }

  #noted(prefix: Prefix<State, Input, Output>): Prefix<State, Input, Output> {
    prefix.state.visits += 1;
    const { farthest } = this;
    const gain = reachOf(prefix) - reachOf(farthest);
    if (gain < 0) return prefix;
    if (gain > 0) this.farthestStates.clear();
    this.farthestStates.add(prefix.state);
    if ((gain || farthest.open.length - prefix.open.length || farthest.spentCount - prefix.spentCount) > 0) {
      this.farthest = prefix;
      this.#budget.progress.shareOfKey = prefix.started / this.answered.length;
    }
    return prefix;
  }

  #statesAfter(state: NumberedState<State>, call: TimedCall<Input, Output>): readonly NumberedState<State>[] {
    this.#budget.take();
    // Where states grow, as by appends, most never recur, and caching their steps costs more than it saves.
    if (state.visits === 1) return this.#step(state, call);
    const key = state.id * this.#kinds + call.kind;
    const known = this.#steps.get(key);
    if (known !== undefined) return known;
    const states = this.#step(state, call);
    if (this.#steps.size >= this.#budget.limits.valuesMax) this.#steps.clear();
    this.#steps.set(key, states);
    return states;
  }

  #step(state: NumberedState<State>, call: TimedCall<Input, Output>): readonly NumberedState<State>[] {
    const states = this.#model.statesAfter(state, call).map((each) => this.#numbered(each));
    if (states.length > 0) this.possibleKinds.add(call.kind);
    return states;
  }

  #numbered({ value, text, key }: KeyedState<State>): NumberedState<State> {
    const known = this.#states.get(key);
    if (known !== undefined) return known;
    const state = { value, text, key, id: this.#states.size, visits: 0 };
    this.#states.set(key, state);
    this.#characters += (text ?? key).length;
    return state;
  }
}

/** The position in real time before which a prefix explains all answers. */
export function reachOf({ open }: Pick<Prefix<unknown, unknown, unknown>, "open">): number {
  return open[0]?.end ?? Number.POSITIVE_INFINITY;
}
