/** Finds the configurations that can follow a configuration when an operation completes. */

import { type Action, isPossible, next } from "../actions.ts";
import type { Plan } from "../plan.ts";
import type { State } from "../values.ts";
import { withBit } from "./bits.ts";
import { type Configuration, isDone, withSpent } from "./configuration.ts";
import { Lookahead, type Prediction } from "./lookahead.ts";
import type { OpenStep, OpenSteps } from "./open-steps.ts";

const never = Number.POSITIVE_INFINITY;

/** An open step, or the number of a group of indefinite ones. */
type Taken = OpenStep | number;

/** Finds successors among the open steps of one key. */
export class Successors {
  readonly #plan: Plan;
  readonly #open: OpenSteps;
  readonly #lookahead: Lookahead | null;
  readonly #spends: boolean;

  /** @param spends Whether an indefinite step takes effect at most once. */
  constructor(plan: Plan, open: OpenSteps, spends: boolean) {
    this.#plan = plan;
    this.#open = open;
    this.#lookahead = plan.hasUnknownGrowth ? new Lookahead(plan, open) : null;
    this.#spends = spends;
  }

  /**
   * The configurations in which `step` took effect just before the latest setter, alone or with the setter that it
   * observed.
   */
  hiding(start: Configuration, target: OpenStep): Configuration[] {
    const { step } = target;
    const found: Configuration[] = [];
    if (step.invoke >= start.setAt) return found;
    if (step.hideable) {
      const hidden = this.#taking(start, target, true);
      found.push(step.action.kind === "set" ? this.#seenBefore(start.setAt, step.action.state, hidden) : hidden);
    }
    if (step.role !== "observer") return found;
    for (const setter of this.#open.setters) {
      const { action, invoke } = setter.step;
      if (action.kind !== "set" || invoke >= start.setAt || isDone(start, setter.slot)) continue;
      if (!this.#isPossible(step.action, action.state)) continue;
      found.push(this.#seenBefore(start.setAt, action.state, this.#taking(start, setter, true)));
    }
    for (const group of this.#open.setterGroups) {
      const { action } = this.#open.group(group);
      if (action.kind !== "set" || !this.#isPossible(step.action, action.state)) continue;
      if (!this.#open.isAvailable(group, start, start.setAt)) continue;
      found.push(this.#seenBefore(start.setAt, action.state, this.#taking(start, group, true)));
    }
    return found;
  }

  /** The configurations after one more step took effect, on the way to `target`, which completes now. */
  after(from: Configuration, target: OpenStep): Configuration[] {
    const found: Configuration[] = [];
    const now = target.step.complete;
    // An observer that is possible has already taken effect.
    if (target.step.role !== "observer") {
      const isWanted = !target.step.optional || this.#plan.avoids;
      this.#add(found, from, target.step.action, target, now, isWanted);
    }
    if (target.step.role === "setter" && !this.#isWaitedFor(from)) return found;
    for (const open of this.#open.changers) {
      const { step, slot } = open;
      if (slot === target.slot || isDone(from, slot)) continue;
      const isWanted = !step.hideable || this.#plan.avoids;
      this.#add(found, from, step.action, open, now, isWanted);
    }
    for (const groups of this.#changerGroups(from.state)) {
      for (const group of groups) {
        const { action } = this.#open.group(group);
        if (!this.#open.isAvailable(group, from, never)) continue;
        this.#add(found, from, action, group, now, this.#plan.avoids);
      }
    }
    for (const open of this.#open.setters) {
      const { step, slot } = open;
      if (slot === target.slot || isDone(from, slot) || !this.#isUseful(step.action, from, target)) continue;
      this.#add(found, from, step.action, open, now, true);
    }
    for (const group of this.#open.setterGroups) {
      const { action } = this.#open.group(group);
      if (!this.#open.isAvailable(group, from, never) || !this.#isUseful(action, from, target)) continue;
      this.#add(found, from, action, group, now, true);
    }
    return found;
  }

  /** Applies every open observer that is possible in the configuration's state. */
  seen(configuration: Configuration): Configuration {
    return this.#seenBefore(never, configuration.state, configuration);
  }

  /** Applies every open observer that can have observed `state` just before line `setAt`. */
  #seenBefore(setAt: number, state: State, configuration: Configuration): Configuration {
    let after = configuration;
    for (const observer of this.#open.observers) {
      const { step, slot } = observer;
      if (step.invoke >= setAt || isDone(configuration, slot)) continue;
      if (this.#isPossible(step.action, state)) after = this.#taking(after, observer, setAt !== never);
    }
    return after;
  }

  /** Marks a step as done, or one of a group as spent. */
  #taking(
    { state, done, spent, setAt, trail: earlier }: Configuration,
    taken: Taken,
    isHidden: boolean,
  ): Configuration {
    const isGroup = typeof taken === "number";
    return {
      state,
      done: isGroup ? done : withBit(done, taken.slot),
      spent: isGroup && this.#spends ? withSpent(spent, taken) : spent,
      setAt,
      trail: { step: isGroup ? taken : taken.step, isHidden, earlier },
    };
  }

  /** Adds to `found` the configuration after `action`, unless it is impossible, has no future, or is not needed. */
  #add(
    found: Configuration[],
    from: Configuration,
    action: Action,
    taken: Taken,
    now: number,
    isWanted: boolean,
  ): void {
    if (!this.#isPossible(action, from.state)) return;
    const { done, spent, trail } = this.#taking(from, taken, false);
    const setAt = action.kind === "set" ? now : from.setAt;
    const prediction = this.#predict(from.state, action, { state: from.state, done, spent, setAt, trail }, now);
    if (prediction.kind === "impossible") return;
    const reached = { state: prediction.state, done, spent, setAt, trail };
    const after = this.seen(reached);
    // An unobserved step that is not needed now can be hidden later, when it completes.
    if (prediction.kind === "seen" || isWanted || after !== reached) found.push(after);
  }

  #predict(before: State, action: Action, configuration: Configuration, now: number): Prediction {
    if (this.#lookahead === null) return { kind: "seen", state: next(action, before, this.#plan.values) };
    if (action.kind === "append" && action.result === null) {
      return this.#lookahead.predict(before, action.text, configuration, now);
    }
    return this.#lookahead.predict(next(action, before, this.#plan.values), null, configuration, now);
  }

  /** Whether some open step depends on the state. If not, nothing else need happen before the completing step. */
  #isWaitedFor(from: Configuration): boolean {
    for (const { slot } of this.#open.observers) if (!isDone(from, slot)) return true;
    for (const { step, slot } of this.#open.changers) if (!step.optional && !isDone(from, slot)) return true;
    return false;
  }

  /** Whether this setter enables a step that is not possible in every state. */
  #isUseful(setter: Action, from: Configuration, target: OpenStep): boolean {
    if (setter.kind !== "set") return false;
    const { state } = setter;
    if (target.step.role === "observer" && this.#isPossible(target.step.action, state)) return true;
    for (const { step, slot } of this.#open.changers) {
      if (!isDone(from, slot) && this.#isPossible(step.action, state)) return true;
    }
    for (const groups of this.#changerGroups(state)) {
      for (const group of groups) {
        if (this.#open.isAvailable(group, from, never) && this.#isPossible(this.#open.group(group).action, state))
          return true;
      }
    }
    return false;
  }

  /** The groups of changers that may be possible in `state`. */
  #changerGroups(state: State): readonly (readonly number[])[] {
    const swaps = this.#open.swapGroups.get(state);
    return swaps === undefined ? [this.#open.growthGroups] : [swaps, this.#open.growthGroups];
  }

  #isPossible(action: Action, state: State): boolean {
    return isPossible(action, state, this.#plan.values);
  }
}
