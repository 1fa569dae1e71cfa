/** Liveness analysis: after its last use, a state of a key need not be distinguished from others. */

import type { Action } from "./actions.ts";
import { absent, type State } from "./values.ts";

/** The action of a step, and when it can take effect. */
export type TimedAction = {
  readonly action: Action;
  /** The lines of its invocation and completion. */
  readonly invoke: number;
  readonly complete: number;
  /** It may not have happened. */
  readonly optional: boolean;
};

/** The last uses of the states of one key. */
export class Liveness {
  /** By state: the last line at which a step completes that requires this state. */
  readonly #lastUses = new Map<State, number>();
  /** The same for steps that are possible in many states, but not in all. */
  #lastGeneralUse = 0;
  /** The states in which one of these steps is not possible; `null` if unknown. */
  #avoided: Set<State> | null = new Set();

  constructor(steps: readonly TimedAction[]) {
    const swaps: TimedAction[] = [];
    for (const step of steps) {
      const { action, complete, optional } = step;
      if (action.kind === "swap" && optional) swaps.push(step);
      else if (action.kind === "swap") this.#use(action.from, complete);
      else if (action.kind === "equals" || action.kind === "differs") this.#use(action.state, complete);
      if (action.kind === "set" || action.kind === "swap" || action.kind === "equals") continue;
      this.#lastGeneralUse = Math.max(this.#lastGeneralUse, complete);
      if (action.kind === "differs") this.#avoided?.add(action.state);
      else if (action.kind === "remove") this.#avoided?.add(absent);
      else this.#avoided = null;
    }
    this.#addSwapUses(swaps);
  }

  /** The last line at which a step can distinguish this state from an unused one. */
  lastUseOf(state: State): number {
    return this.#lastUses.get(state) ?? 0;
  }

  /** The last line at which it matters whether `action` took effect. */
  usefulUntil(action: Action): number {
    if (action.kind === "set") return Math.max(this.lastUseOf(action.state), this.#lastGeneralUse);
    if (action.kind !== "swap") return Number.POSITIVE_INFINITY;
    const leaves = this.#avoided === null || this.#avoided.has(action.from);
    return leaves ? Math.max(this.lastUseOf(action.to), this.#lastGeneralUse) : this.lastUseOf(action.to);
  }

  /** An optional swap uses its expected state only as long as the state that it produces is used. */
  #addSwapUses(swaps: readonly TimedAction[]): void {
    let changed = true;
    while (changed) {
      changed = false;
      for (const { action, invoke, complete } of swaps.toReversed()) {
        if (action.kind !== "swap") continue;
        const useful = this.usefulUntil(action);
        if (useful > invoke && this.#use(action.from, Math.min(useful, complete))) changed = true;
      }
    }
  }

  #use(state: State, line: number): boolean {
    if (line <= this.lastUseOf(state)) return false;
    this.#lastUses.set(state, line);
    return true;
  }
}
