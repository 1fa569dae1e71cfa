/**
 * Decides a register without a search if no observed value is written twice (Gibbons and Korach, "Testing Shared
 * Memories", 1997).
 *
 * Each read then names its write. A write, its reads, the swap from its value, the reads of that swap and so on form a
 * block, which no other step can interrupt. Block A must precede B if A's first completion is before B's last
 * invocation. Unless B must also precede A, the earlier of these two lines is then smaller for A. So if the blocks have
 * any order, sorting by that line finds one.
 */

import { foundBy, leftBy } from "./actions.ts";
import { isCertain, type Plan, type Step } from "./plan.ts";
import type { Outcome } from "./search.ts";
import { absent, type State, unobserved } from "./values.ts";

/** The verdict on a key that is absent at first; `null` if the method does not apply. */
export function decideUnique(plan: Plan): Outcome | null {
  const writers = writersOf(plan);
  if (writers === null) return null;
  // A step that may not have happened is needed only as the source of a needed one.
  const sources = new Set<Step>();
  for (const step of plan.steps.filter(isCertain)) {
    let source = writers.get(foundBy(step.action));
    for (
      ;
      source !== undefined && !isCertain(source) && !sources.has(source);
      source = writers.get(foundBy(source.action))
    ) {
      sources.add(source);
    }
  }
  const needed = plan.steps.filter((step) => isCertain(step) || sources.has(step));
  const finders = Map.groupBy(needed, ({ action }) => foundBy(action));
  const blocks = (finders.get(null) ?? []).map((setter) => {
    const steps = continued([setter], leftBy(setter.action), finders);
    return { steps, line: lineOf(steps) };
  });
  const order = continued([], absent, finders);
  for (const { steps } of blocks.sort((a, b) => a.line - b.line)) for (const step of steps) order.push(step);
  const wrong = order.length < needed.length ? firstMissing(needed, order) : firstTooLate(order);
  return wrong === undefined ? { verdict: "valid", order } : { verdict: "invalid", at: wrong.operation };
}

/** The only writer of each observed state; `null` if there are several, or steps that name no state. */
function writersOf({ steps, grows, avoids }: Plan): ReadonlyMap<State | null, Step> | null {
  if (grows || avoids) return null;
  const writers = new Map<State, Step>();
  for (const step of steps) {
    const left = leftBy(step.action);
    if (left === null || left === unobserved) continue;
    if (left === absent || writers.has(left)) return null;
    writers.set(left, step);
  }
  return writers;
}

/** Appends all that follows from a state. Of two swaps from one state, the second is left out. */
function continued(block: Step[], first: State | null, finders: ReadonlyMap<State | null, readonly Step[]>): Step[] {
  for (let state = first; state !== null;) {
    const steps = finders.get(state) ?? [];
    for (const step of steps) if (step.role === "observer") block.push(step);
    const swap = steps.find(({ role }) => role === "changer");
    if (swap === undefined) break;
    block.push(swap);
    state = leftBy(swap.action);
  }
  return block;
}

function lineOf(block: readonly Step[]): number {
  const lastInvoke = block.reduce((line, { invoke }) => Math.max(line, invoke), Number.NEGATIVE_INFINITY);
  return block.reduce((line, { complete }) => Math.min(line, complete), lastInvoke);
}

/** If a source is in no block, neither is the certain step that needs it. */
function firstMissing(needed: readonly Step[], order: readonly Step[]): Step | undefined {
  const placed = new Set(order);
  return needed.find((step) => isCertain(step) && !placed.has(step));
}

/** A step that was invoked after the completion of one that follows it; that one, if the first has no completion. */
function firstTooLate(order: readonly Step[]): Step | undefined {
  let [latest] = order;
  for (const step of order) {
    if (latest === undefined || step.invoke > latest.invoke) latest = step;
    else if (step.complete < latest.invoke) return isCertain(latest) ? latest : step;
  }
  return undefined;
}
