/**
 * The nodes of the search. Orders of operations that lead to the same state and leave the same steps open are one
 * configuration; a configuration that allows everything that another one allows replaces it.
 */

import type { Step } from "../plan.ts";
import type { State } from "../values.ts";
import { type Bits, hasBit } from "./bits.ts";
import type { Trail } from "./trail.ts";

/** One possible state of the key after the events so far. */
export type Configuration = {
  readonly state: State;
  /** The slots of open steps that have taken effect. */
  readonly done: Bits;
  /** The groups of the indefinite steps that took effect: sorted, one entry for each step. */
  readonly spent: readonly number[];
  /**
   * The line at which the latest setter took effect, -1 if none did. A step invoked before that line may still have
   * taken effect just before the setter, without a trace.
   */
  readonly setAt: number;
  readonly trail: Trail;
};

/** The open definite steps, by slot. */
export type Slots = readonly (Step | null)[];

/** A set of configurations in which none dominates another. */
export class Antichain {
  readonly #slots: Slots;
  readonly #byState = new Map<State, Configuration[]>();
  /** Beyond `compareMax` configurations of one state, only exact duplicates are detected, by their names. */
  #names: Set<string> | null = null;
  #size = 0;

  constructor(slots: Slots) {
    this.#slots = slots;
  }

  /** Adds a configuration unless an existing one dominates it. Returns whether it was added. */
  add(candidate: Configuration): boolean {
    const rivals = this.#byState.get(candidate.state);
    if (rivals === undefined) {
      this.#byState.set(candidate.state, [candidate]);
      this.#size += 1;
      return true;
    }
    if (rivals.length > compareMax && this.#isRepeated(candidate)) return false;
    const first = Math.max(0, rivals.length - compareMax);
    for (let i = rivals.length - 1; i >= first; i -= 1) {
      const rival = rivals[i];
      if (rival !== undefined && dominates(rival, candidate, this.#slots)) return false;
    }
    let kept = first;
    for (let i = first; i < rivals.length; i += 1) {
      const rival = rivals[i];
      if (rival === undefined || dominates(candidate, rival, this.#slots)) continue;
      rivals[kept] = rival;
      kept += 1;
    }
    this.#size += kept + 1 - rivals.length;
    rivals.length = kept;
    rivals.push(candidate);
    return true;
  }

  get size(): number {
    return this.#size;
  }

  /** All configurations. */
  members(): Configuration[] {
    return [...this.#byState.values()].flat();
  }

  #isRepeated(candidate: Configuration): boolean {
    const name = nameOf(candidate);
    this.#names ??= new Set();
    if (this.#names.has(name)) return true;
    this.#names.add(name);
    return false;
  }
}

/** With how many configurations of the same state a new one is compared. */
const compareMax = 128;

/**
 * Whether `a` allows everything that `b`, in the same state, allows. It has spent no more, can hide the same steps,
 * and has done the same open steps, with two exceptions: it may have more observers done, as these only constrain,
 * and it need not have done steps that it can still hide or that are optional.
 */
function dominates(a: Configuration, b: Configuration, slots: Slots): boolean {
  if (a.setAt < b.setAt || !isPartOf(a.spent, b.spent)) return false;
  const words = Math.max(a.done.length, b.done.length);
  for (let word = 0; word < words; word += 1) {
    const inA = a.done[word] ?? 0;
    let differing = inA ^ (b.done[word] ?? 0);
    while (differing !== 0) {
      const lowest = 31 - Math.clz32(differing & -differing);
      const step = slots[word * 32 + lowest];
      const advantage =
        ((inA >>> lowest) & 1) === 1
          ? step?.role === "observer"
          : step?.optional === true || (step?.hideable === true && step.invoke < a.setAt);
      if (!advantage) return false;
      differing &= differing - 1;
    }
  }
  return true;
}

/** Whether the sorted list `a` is contained in the sorted list `b`, counting duplicates. */
function isPartOf(a: readonly number[], b: readonly number[]): boolean {
  if (a.length === 0) return true;
  if (a.length > b.length) return false;
  let found = 0;
  for (const number of b) if (number === a[found]) found += 1;
  return found === a.length;
}

/** How many steps of `group` were spent. */
export function timesSpent(spent: readonly number[], group: number): number {
  let times = 0;
  for (const number of spent) if (number === group) times += 1;
  return times;
}

/** `spent` with one more entry for `group`. */
export function withSpent(spent: readonly number[], group: number): readonly number[] {
  const place = spent.findLastIndex((number) => number <= group) + 1;
  return [...spent.slice(0, place), group, ...spent.slice(place)];
}

/** The entries that all configurations have spent, sorted. */
export function spentByAll(configurations: readonly Configuration[]): readonly number[] {
  let common = configurations[0]?.spent ?? [];
  for (const { spent } of configurations) {
    if (common.length === 0) break;
    if (spent !== common) common = common.filter(counted(spent));
  }
  return common;
}

/** `spent` without the entries of `common`. */
export function withoutSpent(spent: readonly number[], common: readonly number[]): readonly number[] {
  const isCommon = counted(common);
  return spent.filter((number) => !isCommon(number));
}

/**
 * Returns a function that takes the numbers of a sorted list in order, and says whether each has a match of its own
 * in the sorted list `others`.
 */
function counted(others: readonly number[]): (number: number) => boolean {
  let place = 0;
  return (number) => {
    while ((others[place] ?? Number.POSITIVE_INFINITY) < number) place += 1;
    if (others[place] !== number) return false;
    place += 1;
    return true;
  };
}

/** A key that is unique to each configuration. */
function nameOf({ state, done, spent, setAt }: Configuration): string {
  return `${state} ${setAt} ${done.join(",")} ${spent.join(",")}`;
}

/** Whether the step in this slot has taken effect. */
export function isDone(configuration: Configuration, slot: number): boolean {
  return hasBit(configuration.done, slot);
}
