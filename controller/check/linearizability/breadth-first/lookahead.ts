/**
 * Lookahead for keys with appends (or adds) of unknown result. The next reads show in which order the appends took
 * effect; without them, the search would have to keep every order of the open ones.
 */

import { countLeading } from "../../../../device/lists.ts";
import type { Action } from "../actions.ts";
import { leftBy } from "../actions.ts";
import { isCertain, type Plan, type Step } from "../plan.ts";
import { absent, lostNumber, lostText, type State, type Values } from "../values.ts";
import { type Configuration, isDone } from "./configuration.ts";
import type { OpenSteps } from "./open-steps.ts";

/**
 * What follows for a state: a later step may observe it (as this state), no step observes it before it is overwritten
 * (so this state may replace it), or the rest of the history is impossible from there.
 */
export type Prediction = { readonly kind: "seen" | "lost"; readonly state: State } | { readonly kind: "impossible" };

const impossiblePrediction: Prediction = { kind: "impossible" };
const never = Number.POSITIVE_INFINITY;

/** Looks ahead in the history of one key. */
export class Lookahead {
  readonly #values: Values;
  readonly #open: OpenSteps;
  readonly #direction: Direction;
  /** Steps that require a certain state, and steps that overwrite it, each in the order of invocation. */
  readonly #observers: readonly Step[];
  readonly #overwriters: readonly Step[];
  /** For each observer: among the definite ones from it on, the one that completes first. */
  readonly #witnesses: readonly (Step | null)[];

  constructor(plan: Plan, open: OpenSteps) {
    this.#values = plan.values;
    this.#open = open;
    this.#direction = directionOf(plan.steps);
    this.#observers = plan.steps.filter(({ action }) => this.#requiredBy(action) !== undefined);
    this.#overwriters = plan.steps.filter(({ action }) => leftBy(action) !== null);
    this.#witnesses = witnessesOf(this.#observers);
  }

  /**
   * The prediction, at line `now`, for the state after `grown` is appended to the text `before`, or for `before`
   * itself if `grown` is `null`. Appending even the empty text turns an absent key into a text.
   *
   * The next unavoidable observation is that of the witness: among the steps invoked from now on, the one that
   * completes first. If the state cannot grow into any value required up to then, it must be overwritten before. If
   * that is not possible either, the rest of the history is impossible.
   */
  predict(before: State, grown: string | null, configuration: Configuration, now: number): Prediction {
    const value = before === absent && grown !== null ? "" : this.#values.valueOf(before);
    if (typeof value !== "string" && typeof value !== "number") return { kind: "seen", state: before };
    if (this.#isTooLate(configuration, value, grown ?? "", now)) return impossiblePrediction;
    const next = firstAfter(this.#observers, now);
    const witness = this.#witnesses[next] ?? null;
    const until = witness?.complete ?? never;

    const seenAs = this.#requiredFrom(configuration, value, grown ?? "", next, until);
    if (seenAs !== undefined) {
      if (grown === null || typeof value !== "string" || typeof seenAs !== "string")
        return { kind: "seen", state: before };
      // The observed text stays in memory, and a slice shares it; a concatenation would need new memory.
      return { kind: "seen", state: this.#values.stateOf(seenAs.slice(0, value.length + grown.length)) };
    }
    const mayBeLost =
      witness === null || this.#canBeOverwritten(configuration, this.#requiredBy(witness.action) ?? null, now, until);
    return mayBeLost
      ? { kind: "lost", state: typeof value === "string" ? lostText : lostNumber }
      : impossiblePrediction;
  }

  /** Whether an open step, which must still take effect, requires a value that the key can no longer have. */
  #isTooLate(configuration: Configuration, value: Value, grown: string, now: number): boolean {
    for (let slot = 0; slot < this.#open.slots.length; slot += 1) {
      const step = this.#open.slots[slot];
      if (step === null || step === undefined || step.optional || isDone(configuration, slot)) continue;
      // It may still be placed before the latest setter.
      if (step.invoke < configuration.setAt) continue;
      const required = step.action.kind === "differs" ? undefined : this.#requiredBy(step.action);
      if (required === undefined || this.#canBecome(value, grown, required)) continue;
      if (!this.#canBeOverwritten(configuration, required, now, step.complete)) return true;
    }
    return false;
  }

  /** A value required up to line `until` that the state can grow into; `undefined` if there is none. */
  #requiredFrom(
    configuration: Configuration,
    value: Value,
    grown: string,
    next: number,
    until: number,
  ): Value | undefined {
    for (const action of this.#openActions(configuration)) {
      const required = this.#requiredBy(action);
      if (required !== undefined && this.#canBecome(value, grown, required)) return required;
    }
    for (let i = next; i < this.#observers.length; i += 1) {
      const observer = this.#observers[i];
      if (observer === undefined || observer.invoke > until) return undefined;
      const required = this.#requiredBy(observer.action);
      if (required !== undefined && this.#canBecome(value, grown, required)) return required;
    }
    return undefined;
  }

  /** Whether some step up to line `until` overwrites the state with one that can grow into `target`. */
  #canBeOverwritten(configuration: Configuration, target: Value, now: number, until: number): boolean {
    for (const action of this.#openActions(configuration)) if (this.#leadsTo(action, target)) return true;
    for (let i = firstAfter(this.#overwriters, now); i < this.#overwriters.length; i += 1) {
      const overwriter = this.#overwriters[i];
      if (overwriter === undefined || overwriter.invoke > until) return false;
      if (this.#leadsTo(overwriter.action, target)) return true;
    }
    return false;
  }

  #leadsTo(action: Action, target: Value): boolean {
    const left = leftBy(action);
    return left !== null && this.#canBecome(this.#values.valueOf(left), "", target);
  }

  /** The actions that can still take effect by now and may require or overwrite a state. */
  #openActions(configuration: Configuration): readonly Action[] {
    const actions: Action[] = [];
    for (let slot = 0; slot < this.#open.slots.length; slot += 1) {
      const step = this.#open.slots[slot];
      if (step !== null && step !== undefined && !isDone(configuration, slot)) actions.push(step.action);
    }
    for (const group of this.#open.setterGroups) {
      if (this.#open.isAvailable(group, configuration, never)) actions.push(this.#open.group(group).action);
    }
    for (const groups of this.#open.swapGroups.values()) {
      for (const group of groups) {
        if (this.#open.isAvailable(group, configuration, never)) actions.push(this.#open.group(group).action);
      }
    }
    return actions;
  }

  /** The value that an action requires, `undefined` if none in particular. */
  #requiredBy(action: Action): Value | undefined {
    if (action.kind === "equals" || action.kind === "differs") return this.#values.valueOf(action.state);
    if (action.kind === "swap") return this.#values.valueOf(action.from);
    if (action.kind === "append" && action.result !== null) {
      return action.result.slice(0, Math.max(0, action.result.length - action.text.length));
    }
    if (action.kind === "add" && action.result !== null) return action.result - action.amount;
    return undefined;
  }

  /** Whether appends and adds alone can turn `before` and `grown` into `after`. Returns `true` in case of doubt. */
  #canBecome(before: Value, grown: string, after: Value): boolean {
    if (before === null) return after === null || typeof after !== "object";
    if (typeof before === "string") {
      return typeof after === "string" && after.startsWith(grown, before.length) && after.startsWith(before);
    }
    if (typeof before === "number" && typeof after === "number") {
      if (this.#direction === "up") return before <= after + tolerance(after);
      if (this.#direction === "down") return before >= after - tolerance(after);
      return true;
    }
    return typeof before === typeof after;
  }
}

type Value = ReturnType<Values["valueOf"]>;
type Direction = "up" | "down" | "both";

/** Whether the adds only raise the number, only lower it, or both. */
function directionOf(steps: readonly Step[]): Direction {
  let up = false;
  let down = false;
  for (const { action } of steps) {
    if (action.kind !== "add") continue;
    if (action.amount > 0) up = true;
    if (action.amount < 0) down = true;
  }
  if (up && down) return "both";
  return down ? "down" : "up";
}

/** Sums of fractions are inexact, so the number before an add is known only approximately. */
function tolerance(value: number): number {
  return Number.isInteger(value) ? 0 : Math.abs(value) * 1e-9 + 1e-9;
}

function witnessesOf(observers: readonly Step[]): readonly (Step | null)[] {
  const witnesses: (Step | null)[] = [];
  let first: Step | null = null;
  for (const observer of observers.toReversed()) {
    const mustHappen = isCertain(observer) && observer.action.kind !== "differs";
    if (mustHappen && (first === null || observer.complete < first.complete)) first = observer;
    witnesses.push(first);
  }
  return witnesses.reverse();
}

/** The index of the first step invoked after line `now`. */
function firstAfter(steps: readonly Step[], now: number): number {
  return countLeading(steps, ({ invoke }) => invoke <= now);
}
