/**
 * Searches for an order of the operations on one key that explains all results, where each operation takes effect at one
 * moment between its invocation and its completion.
 *
 * This is the search of Wing and Gong ("Testing and Verifying Concurrent Objects", 1993) with Lowe's just-in-time
 * linearization ("Testing for Linearizability", 2017). It follows the events and keeps every configuration that is possible
 * so far. An operation takes effect only when a completing one needs it, so a configuration is a state and the few open
 * operations that have taken effect. Four optimizations keep their number small:
 *
 * - An observer takes effect as soon as the state allows it, since waiting gains nothing.
 * - A setter (a write) that was overwritten unseen is not decided when it happens. When it completes, it may still be
 *   placed just before the latest setter, together with the observers of its value.
 * - Indefinite operations that do the same are interchangeable, and a configuration that used fewer of them is better.
 * - A configuration that allows everything that another one allows replaces it.
 *
 * Linearizability is local (Herlihy and Wing, 1990), so each key is searched separately.
 */

import type { Operation } from "../history/operations.ts";
import { withoutBit } from "./bits.ts";
import type { Budget } from "./budget.ts";
import { Antichain, type Configuration, isDone, spentByAll, withoutSpent } from "./configuration.ts";
import { type OpenStep, OpenSteps } from "./open-steps.ts";
import { type Plan, planOf, type Step } from "./plan.ts";
import { Successors } from "./successors.ts";
import { absent, type State, unobserved } from "./values.ts";
import { beginningsOf } from "./window.ts";

/** The verdict on one key. */
export type KeyVerdict = {
  /** How many configurations were kept at a time, at most. */
  readonly frontierMax: number;
} & (
  | { readonly verdict: "valid" }
  /** No order explains the history up to about the completion of `at`. */
  | { readonly verdict: "invalid"; readonly at: Operation }
  | { readonly verdict: "unknown"; readonly reason: string }
);

/**
 * Checks the operations of one key, given in the order of their invocations.
 *
 * @param doubted Operations that may or may not have taken effect between their invocation and completion; their
 * results are ignored.
 * @param beginning What the key holds at the beginning: nothing, or any value.
 */
export function linearize(
  operations: readonly Operation[],
  budget: Budget,
  doubted: ReadonlySet<Operation> = new Set(),
  beginning: "absent" | "any" = "absent",
): KeyVerdict {
  const plan = planOf(operations, doubted);
  const beginnings = beginning === "absent" ? [absent] : beginningsOf(plan);
  if (beginnings === null)
    return { verdict: "unknown", reason: "the key has too many possible initial states", frontierMax: 0 };
  const search = (extent: Extent): KeyVerdict => new Search(plan, budget, extent, beginnings).run();
  const widthMax = budget.limits.frontierMax;

  // The shortest explanations suffice for most histories. `invalid` is certain here too, unless configurations were
  // dropped.
  for (const width of narrowWidths) {
    const narrow = search({ width: Math.min(width, widthMax), enough: 1, spends: true });
    if (narrow.verdict !== "unknown" || budget.isSpent) return narrow;
  }
  // If no order explains the history even when each indefinite operation may take effect repeatedly, none does.
  if (plan.groups.length > 0) {
    // Repeated adds give countless states, also in a small history that a complete search decides at once.
    const small = search({ width: Math.min(smallWidth, widthMax), enough: smallWidth, spends: true });
    if (small.verdict !== "unknown" || budget.isSpent) return small;
    const lenient = search({ width: widthMax, enough: widthMax, spends: false });
    if (lenient.verdict === "invalid") return lenient;
  }
  return search({ width: widthMax, enough: widthMax, spends: true });
}

const narrowWidths = [8, 32, 128];
const smallWidth = 32;

/** How much one search considers. */
type Extent = {
  /** How many configurations are kept at a time. */
  readonly width: number;
  /** After so many explanations of an operation, no longer ones are searched: those in which more steps took effect. */
  readonly enough: number;
  /** Whether an indefinite step takes effect at most once. Otherwise the search is faster, but accepts more. */
  readonly spends: boolean;
};

/** How many configurations may be reached between two frontiers, for each one that is kept. */
const roomFactor = 8;

class Search {
  readonly #plan: Plan;
  readonly #budget: Budget;
  readonly #width: number;
  readonly #enough: number;
  readonly #open: OpenSteps;
  readonly #successors: Successors;
  #frontier: readonly Configuration[];
  #frontierMax: number;
  /** Configurations were dropped for lack of room, so an empty frontier no longer proves a contradiction. */
  #isIncomplete = false;

  /** @param beginnings The possible initial states of the key. */
  constructor(plan: Plan, budget: Budget, { width, enough, spends }: Extent, beginnings: readonly State[]) {
    this.#plan = plan;
    this.#budget = budget;
    this.#width = width;
    this.#enough = enough;
    this.#open = new OpenSteps(plan);
    this.#successors = new Successors(plan, this.#open, spends);
    // No step can be hidden before the first setter, not even the write of an initial value, which is invoked in line -1.
    this.#frontier = beginnings.map((state) => ({ state, done: [0], spent: [], setAt: -1 }));
    this.#frontierMax = beginnings.length;
  }

  run(): KeyVerdict {
    for (const event of this.#plan.events) {
      const step = this.#plan.steps[event >= 0 ? event : ~event];
      if (step === undefined) continue;
      if (event >= 0) this.#invoke(step);
      else this.#complete(step);
      const frontierMax = this.#frontierMax;
      if (this.#budget.isSpent) return { verdict: "unknown", reason: this.#budget.reason, frontierMax };
      if (this.#plan.values.size - this.#plan.valuesNamed > this.#budget.limits.valuesMax) {
        const reason = `the search needs more than ${this.#budget.limits.valuesMax} values that no client observed`;
        return { verdict: "unknown", reason, frontierMax };
      }
      if (this.#frontier.length > 0) continue;
      if (!this.#isIncomplete) return { verdict: "invalid", at: step.operation, frontierMax };
      const reason = `the search needs to keep more than ${this.#width} configurations at a time`;
      return { verdict: "unknown", reason, frontierMax };
    }
    return { verdict: "valid", frontierMax: this.#frontierMax };
  }

  #invoke(step: Step): void {
    if (step.group >= 0) {
      this.#open.openIndefinite(step);
      return;
    }
    this.#open.open(step);
    if (step.role === "observer") this.#frontier = this.#frontier.map((each) => this.#successors.seen(each));
  }

  /** Keeps the configurations in which `step` has taken effect by now. */
  #complete(step: Step): void {
    this.#open.removeUseless(step.complete);
    const slot = this.#open.slotOf(step);
    const explained = this.#explanations({ step, slot });
    this.#open.close(step);
    const spentBefore = spentByAll(explained);
    for (const group of spentBefore) this.#open.spend(group);
    this.#frontier = explained.map(({ state, done, spent, setAt }) => ({
      state: state !== absent && this.#plan.lastUseOf(state) <= step.complete ? unobserved : state,
      done: withoutBit(done, slot),
      spent: spentBefore.length === 0 ? spent : withoutSpent(spent, spentBefore),
      setAt,
    }));
  }

  /** The configurations after `target`, which completes now, has taken effect. */
  #explanations(target: OpenStep): readonly Configuration[] {
    return this.#onlyExplanation(target) ?? this.#allExplanations(target);
  }

  /** The fast path for a single configuration without a choice; `null` if there is a choice. */
  #onlyExplanation(target: OpenStep): readonly Configuration[] | null {
    const [only, ...others] = this.#frontier;
    if (only === undefined || others.length > 0 || target.step.optional) return null;
    if (isDone(only, target.slot)) return this.#frontier;
    if (target.step.invoke < only.setAt || !this.#open.isAlone(target.step)) return null;
    return this.#budget.take() ? this.#successors.after(only, target) : [];
  }

  #allExplanations(target: OpenStep): readonly Configuration[] {
    const found = new Antichain(this.#open.slots);
    const reached = new Antichain(this.#open.slots);
    const waiting: Configuration[] = [];
    for (const configuration of this.#frontier) {
      if (isDone(configuration, target.slot)) found.add(configuration);
      else if (reached.add(configuration)) waiting.push(configuration);
    }
    for (const configuration of waiting) {
      if (target.step.optional) found.add(configuration);
      for (const hidden of this.#successors.hiding(configuration, target)) found.add(hidden);
    }
    const isFull = (): boolean => found.size + reached.size > this.#width * roomFactor;
    let round: readonly Configuration[] = waiting;
    while (round.length > 0) {
      const following: Configuration[] = [];
      for (const configuration of round) {
        if (!this.#budget.take()) return [];
        if (isFull()) {
          this.#isIncomplete = true;
          break;
        }
        for (const successor of this.#successors.after(configuration, target)) {
          if (isDone(successor, target.slot)) found.add(successor);
          else if (reached.add(successor)) following.push(successor);
        }
      }
      if (following.length > 0 && (found.size >= this.#enough || isFull())) {
        this.#isIncomplete = true;
        break;
      }
      round = this.#withinWidth(following);
    }
    const members = this.#withinWidth(found.members());
    this.#frontierMax = Math.max(this.#frontierMax, members.length);
    return members;
  }

  /** The best configurations that fit: those that have spent fewer indefinite steps allow more. */
  #withinWidth(configurations: Configuration[]): readonly Configuration[] {
    if (configurations.length <= this.#width) return configurations;
    this.#isIncomplete = true;
    return configurations.sort((a, b) => a.spent.length - b.spent.length).slice(0, this.#width);
  }
}
