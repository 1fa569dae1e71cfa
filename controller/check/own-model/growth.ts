/**
 * A search for models whose state only grows. With 20 unanswered appends, no search can try all orders. But an order is
 * hopeless as soon as its list has something that a later read lacks, which leaves very few.
 *
 * Say that the appends of 1, 2 and 3 got no answer, and a read returns [3, 1]. No list that begins with 1 or 2 can grow into that
 * at its end, so only [3] is followed, and then only [3, 1].
 *
 * An order that this search finds is verified like any other, so it may assume each kind of growth for any model. That it finds none
 * proves something only if the model declares its growth and names its reads: no sample of steps shows that a model never removes
 * anything, or that a call never writes.
 */

import type { Budget } from "../linearizability/budget.ts";
import type { TimedCall } from "./calls.ts";
import { canGrowInto, unorderedText } from "./containment.ts";
import { type GuardedModel, type KeyedState, unlessModelFails } from "./guarded-model.ts";
import { type Growth, growths } from "./model.ts";
import { Orders, type Prefix, reachOf } from "./orders.ts";

/** The most prefixes that an attempt follows, for each call. */
const prefixesPerCall = 100;

/**
 * Searches for an order up to the dead end of `orders.farthest`, or up to the first declared read from there on. Pauses often.
 *
 * @returns that order; `outgrown` if the declared growth leaves none; otherwise `null`
 */
export function* searchByGrowth<State, Input, Output>(
  model: GuardedModel<State, Input, Output>,
  orders: Orders<State, Input, Output>,
  budget: Budget,
): Generator<void, Prefix<State, Input, Output> | "outgrown" | null, void> {
  const { answered, unanswered, farthest } = orders;
  const ahead = answered.filter(({ end }) => end >= reachOf(farthest)).sort((one, other) => one.end - other.end);
  const declaredRead = ahead.find((call) => model.isRead(call));
  const goal = declaredRead ?? ahead[0];
  // A state that is not data cannot be seen to grow.
  if (goal === undefined || farthest.state.text === null) return null;
  const calls = [...answered, ...unanswered].filter(({ start }) => start < goal.end);
  calls.sort((one, other) => one.start - other.start);
  for (const growth of model.grows === undefined ? growths : [model.grows]) {
    const attempt = new Attempt(model, calls, goal, growth, budget);
    const steps = attempt.run();
    // Some of its steps are in no real order, so the model need not be prepared for them.
    let next = unlessModelFails(() => steps.next());
    for (; next?.done === false; next = unlessModelFails(() => steps.next())) yield;
    const conclusion = next?.value ?? null;
    if (conclusion === "outgrown") {
      if (goal === declaredRead && unlessModelFails(() => attempt.holdsIn(farthest)) === true) return conclusion;
    } else if (conclusion !== null) return retraced(conclusion, orders);
  }
  return null;
}

/** The same order in another graph; `null` if it uses an unanswered call twice. */
function retraced<State, Input, Output>(
  order: Prefix<State, Input, Output>,
  orders: Orders<State, Input, Output>,
): Prefix<State, Input, Output> | null {
  const steps: Prefix<State, Input, Output>[] = [];
  for (let step = order; step.before !== null; step = step.before) steps.push(step);
  let prefix: Prefix<State, Input, Output> | null = orders.empty;
  for (const { call, state } of steps.reverse()) {
    if (prefix === null || call === null) return null;
    const longer: Prefix<State, Input, Output>[] =
      call.outcome === "ok"
        ? orders.withAnswered(prefix, call)
        : orders.withUnanswered(prefix, ({ kind }) => kind === call.kind);
    prefix = longer.find((each) => each.state.key === state.key) ?? null;
  }
  return prefix;
}

/** An order that includes the goal; `outgrown` if there is none; `null` after too many prefixes, or a step that does not grow. */
type Conclusion<State, Input, Output> = Prefix<State, Input, Output> | "outgrown" | null;

/** The search for an order up to the goal, under one assumption about the model. */
class Attempt<State, Input, Output> {
  readonly #model: GuardedModel<State, Input, Output>;
  readonly #calls: readonly TimedCall<Input, Output>[];
  readonly #goal: TimedCall<Input, Output>;
  readonly #growth: Growth;
  readonly #budget: Budget;
  /** The goal, and the earlier answered calls with the same input. */
  readonly #reads: ReadonlySet<TimedCall<Input, Output>>;

  constructor(
    model: GuardedModel<State, Input, Output>,
    calls: readonly TimedCall<Input, Output>[],
    goal: TimedCall<Input, Output>,
    growth: Growth,
    budget: Budget,
  ) {
    this.#model = model;
    this.#calls = calls;
    this.#goal = goal;
    this.#growth = growth;
    this.#budget = budget;
    this.#reads = new Set(calls.filter(({ input, end }) => input.text === goal.input.text && end <= goal.end));
  }

  /** An unanswered call may take effect many times here. That only adds orders, and saves remembering which are spent. */
  *run(): Generator<void, Conclusion<State, Input, Output>, void> {
    const commutes = this.#growth === "unordered";
    const orders = new Orders(this.#model, this.#calls, this.#budget);
    const seen = new Set<string>();
    const stack = [orders.empty];
    for (let prefix = stack.pop(); prefix !== undefined; prefix = stack.pop()) {
      const { id, value } = prefix.state;
      const key = [commutes ? unorderedText(value) : id, ...prefix.open.map(({ index }) => index)].join();
      if (seen.has(key)) continue;
      seen.add(key);
      if (seen.size > prefixesPerCall * this.#calls.length || orders.isFull) return null;
      const read = this.#nextRead(prefix);
      const before = this.#sight(prefix.state, read);
      const answered = prefix.open.map((call) => orders.withAnswered(prefix, call));
      // If calls commute, an unanswered one can wait until an answer needs it.
      const mayWait = commutes && answered.every(({ length }) => length > 0);
      const unanswered = mayWait ? [] : orders.withUnanswered({ ...prefix, spent: 0n });
      for (const next of [...unanswered, ...answered.flat().reverse()]) {
        if (next.call === this.#goal) return next;
        const after = next.state === prefix.state ? before : this.#sight(next.state, read);
        if (!this.#grows(before, after)) return null;
        if (next.call === read || this.#mayLeadTo(after, read)) stack.push(next);
      }
      yield;
    }
    return "outgrown";
  }

  /** Whether an order agrees with the growth. A declaration that it refutes proves nothing, as when a 404 precedes the first list. */
  holdsIn(order: Prefix<State, Input, Output>): boolean {
    let after = this.#sight(order.state, this.#goal);
    for (let step = order; step.before !== null; step = step.before) {
      const before = this.#sight(step.before.state, this.#goal);
      if (!this.#grows(before, after)) return false;
      if (step.call !== null && this.#reads.has(step.call) && !this.#mayLeadTo(before, step.call)) return false;
      after = before;
    }
    return true;
  }

  /** A read that is still to come after the prefix. */
  #nextRead(prefix: Prefix<State, Input, Output>): TimedCall<Input, Output> {
    const open = prefix.open.find((call) => this.#reads.has(call));
    return open ?? [...this.#reads].find(({ start }) => start > reachOf(prefix)) ?? this.#goal;
  }

  #sight(state: KeyedState<State>, read: TimedCall<Input, Output>): Sight<State> {
    this.#budget.take();
    return { state, outputs: this.#model.outputsOf(state, withoutAnswer(read)) };
  }

  #mayLeadTo({ outputs }: Sight<State>, read: TimedCall<Input, Output>): boolean {
    return canGrowInto(outputs[0], read.output.value, this.#growth);
  }

  #grows(before: Sight<State>, after: Sight<State>): boolean {
    return (
      before.outputs.length === 1 &&
      after.outputs.length === 1 &&
      after.state.text !== null &&
      canGrowInto(before.outputs[0], after.outputs[0], this.#growth) &&
      canGrowInto(before.state.value, after.state.value, "anywhere")
    );
  }
}

/** A state, and the right outputs of a read in it. */
type Sight<State> = { readonly state: KeyedState<State>; readonly outputs: readonly unknown[] };

/** A step that gets no `seen` cannot mix a later answer into what a state shows. */
function withoutAnswer<Input, Output>(call: TimedCall<Input, Output>): TimedCall<Input, Output> {
  return { ...call, answer: null, output: { value: undefined, text: null } };
}
