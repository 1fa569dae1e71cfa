/** The steps that can take effect at the current event: the open definite ones, and the indefinite ones. */

import type { Action } from "../actions.ts";
import type { Group, Plan, Step } from "../plan.ts";
import type { State } from "../values.ts";
import { type Configuration, timesSpent } from "./configuration.ts";

/** An open step and its slot, which is its bit in the `done` set of configurations. */
export type OpenStep = { readonly step: Step; readonly slot: number };

/** Tracks the open steps of one key along its events. */
export class OpenSteps {
  /** The open definite steps, by slot. */
  readonly slots: (Step | null)[] = [];
  /** The same steps by role. */
  readonly observers: OpenStep[] = [];
  readonly setters: OpenStep[] = [];
  readonly changers: OpenStep[] = [];

  /** Groups of indefinite steps that can still matter: setters, swaps by their expected state, and appends and adds. */
  setterGroups: number[] = [];
  readonly swapGroups = new Map<State, number[]>();
  readonly growthGroups: number[] = [];

  readonly #plan: Plan;
  /** For each group: the lines at which its steps were invoked, and how many of them all configurations have spent. */
  readonly #invoked: readonly number[][];
  readonly #spentByAll: number[];

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#invoked = plan.groups.map(() => []);
    this.#spentByAll = plan.groups.map(() => 0);
  }

  /** Opens a definite step in a free slot. */
  open(step: Step): number {
    let slot = this.slots.indexOf(null);
    if (slot < 0) slot = this.slots.length;
    this.slots[slot] = step;
    this.#withRole(step.role).push({ step, slot });
    return slot;
  }

  /** The slot of an open step. */
  slotOf(step: Step): number {
    return this.slots.indexOf(step);
  }

  /** Frees the slot of a definite step. */
  close(step: Step): void {
    this.slots[this.slotOf(step)] = null;
    const open = this.#withRole(step.role);
    open.splice(
      open.findIndex((entry) => entry.step === step),
      1,
    );
  }

  /** Whether no other step, except observers, can take effect now. */
  isAlone({ role }: Step): boolean {
    const changing = this.setters.length + this.changers.length - (role === "observer" ? 0 : 1);
    const groups = this.setterGroups.length + this.swapGroups.size + this.growthGroups.length;
    return changing === 0 && groups === 0;
  }

  /** Opens an indefinite step. */
  openIndefinite({ group, invoke }: Step): void {
    this.#invoked[group]?.push(invoke);
    const groups = this.#groupsLike(this.group(group).action);
    if (groups.includes(group)) return;
    groups.push(group);
    // Large steps first: solutions found early then spend fewer steps.
    groups.sort((a, b) => this.#size(b) - this.#size(a));
  }

  /** Removes setters that cannot matter from `line` on. */
  removeUseless(line: number): void {
    if (this.setterGroups.length === 0) return;
    this.setterGroups = this.setterGroups.filter((group) => {
      const left = (this.#invoked[group]?.length ?? 0) - (this.#spentByAll[group] ?? 0);
      return left > 0 && this.group(group).usefulUntil >= line;
    });
  }

  /** Notes that all configurations have spent one more step of `group`, so that they need not list it. */
  spend(group: number): void {
    this.#spentByAll[group] = (this.#spentByAll[group] ?? 0) + 1;
  }

  /** Whether a step of this group that was invoked before `line` can still take effect. */
  isAvailable(group: number, { spent }: Configuration, line: number): boolean {
    const times = (this.#spentByAll[group] ?? 0) + timesSpent(spent, group);
    const invoke = this.#invoked[group]?.[times];
    return invoke !== undefined && invoke < line;
  }

  group(number: number): Group {
    const group = this.#plan.groups[number];
    if (group === undefined) throw new RangeError(`There is no group ${number} among ${this.#plan.groups.length}.`);
    return group;
  }

  #size(group: number): number {
    const { action } = this.group(group);
    return action.kind === "add" ? Math.abs(action.amount) : 0;
  }

  #withRole(role: Step["role"]): OpenStep[] {
    switch (role) {
      case "observer":
        return this.observers;
      case "setter":
        return this.setters;
      case "changer":
        return this.changers;
      default:
        return role satisfies never;
    }
  }

  #groupsLike(action: Action): number[] {
    if (action.kind === "set") return this.setterGroups;
    if (action.kind !== "swap") return this.growthGroups;
    let groups = this.swapGroups.get(action.from);
    if (groups === undefined) {
      groups = [];
      this.swapGroups.set(action.from, groups);
    }
    return groups;
  }
}
