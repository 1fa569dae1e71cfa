/**
 * The breadth-first search for an order. It is the best at showing that there is none.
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
 */

import type { Budget } from "../budget.ts";
import type { Plan, Step } from "../plan.ts";
import { type Search, withoutProgress } from "../search.ts";
import { absent, type State, unobserved } from "../values.ts";
import { withoutBit } from "./bits.ts";
import { Antichain, type Configuration, isDone, spentByAll, withoutSpent } from "./configuration.ts";
import { type OpenStep, OpenSteps } from "./open-steps.ts";
import { Successors } from "./successors.ts";
import { orderOf } from "./trail.ts";

/**
 * Searches in several passes, from narrow to complete.
 *
 * @param beginnings The possible initial states of the key.
 */
export function* breadthFirst(plan: Plan, budget: Budget, beginnings: readonly State[] = [absent]): Search {
  const pass = (extent: Extent): Search => new Pass(plan, budget, extent, beginnings).run();
  const widthMax = budget.limits.frontierMax;

  // The shortest explanations suffice for most histories. `invalid` is certain here too, unless configurations were
  // dropped.
  for (const width of narrowWidths) {
    const narrow = yield* pass({ width: Math.min(width, widthMax), enough: 1, spends: true });
    if (narrow.verdict !== "unknown" || budget.isSpent) return narrow;
  }
  // If no order explains the history even when each indefinite operation may take effect repeatedly, none does.
  if (plan.groups.length > 0) {
    // Repeated adds give countless states, also in a small history that a complete search decides at once.
    const small = yield* pass({ width: Math.min(smallWidth, widthMax), enough: smallWidth, spends: true });
    if (small.verdict !== "unknown" || budget.isSpent) return small;
    const lenient = yield* withoutProgress(pass({ width: widthMax, enough: widthMax, spends: false }));
    if (lenient.verdict === "invalid") return lenient;
  }
  return yield* pass({ width: widthMax, enough: widthMax, spends: true });
}

const narrowWidths = [8, 32, 128];
const smallWidth = 32;

/** How much one pass considers. */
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

class Pass {
  readonly #plan: Plan;
  readonly #budget: Budget;
  readonly #width: number;
  readonly #enough: number;
  readonly #open: OpenSteps;
  readonly #successors: Successors;
  #frontier: readonly Configuration[];
  /** Configurations were dropped for lack of room, so an empty frontier no longer proves a contradiction. */
  #isIncomplete = false;

  constructor(plan: Plan, budget: Budget, { width, enough, spends }: Extent, beginnings: readonly State[]) {
    this.#plan = plan;
    this.#budget = budget;
    this.#width = width;
    this.#enough = enough;
    this.#open = new OpenSteps(plan);
    this.#successors = new Successors(plan, this.#open, spends);
    // No step can be hidden before the first setter, not even the write of an initial value, which is invoked in line -1.
    this.#frontier = beginnings.map((state) => ({ state, done: [0], spent: [], setAt: -1, trail: null }));
  }

  *run(): Search {
    for (const event of this.#plan.events) {
      const step = this.#plan.steps[event >= 0 ? event : ~event];
      if (step === undefined) continue;
      if (event >= 0) this.#invoke(step);
      else this.#complete(step);
      if (this.#budget.isSpent) return { verdict: "unknown", reason: this.#budget.reason };
      if (this.#plan.values.size - this.#plan.valuesNamed > this.#budget.limits.valuesMax) {
        const reason = `the search needs more than ${this.#budget.limits.valuesMax} values that no client observed`;
        return { verdict: "unknown", reason };
      }
      if (this.#frontier.length > 0) {
        if (event < 0) yield step.complete + 1;
        continue;
      }
      if (!this.#isIncomplete) return { verdict: "invalid", at: step.operation };
      const reason = `the search needs to keep more than ${this.#width} configurations at a time`;
      return { verdict: "unknown", reason };
    }
    return { verdict: "valid", order: orderOf(this.#frontier[0]?.trail ?? null, this.#plan) };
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
    this.#frontier = explained.map(({ state, done, spent, setAt, trail }) => ({
      state: state !== absent && this.#plan.lastUseOf(state) <= step.complete ? unobserved : state,
      done: withoutBit(done, slot),
      spent: spentBefore.length === 0 ? spent : withoutSpent(spent, spentBefore),
      setAt,
      trail,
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
    this.#budget.keep(members.length);
    return members;
  }

  /** The best configurations that fit: those that have spent fewer indefinite steps allow more. */
  #withinWidth(configurations: Configuration[]): readonly Configuration[] {
    if (configurations.length <= this.#width) return configurations;
    this.#isIncomplete = true;
    return configurations.sort((a, b) => a.spent.length - b.spent.length).slice(0, this.#width);
  }
}
