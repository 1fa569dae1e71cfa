/** A necessary condition that takes linear time: each value that a client found has a write that can be its source. */

import { foundBy, leftBy } from "./actions.ts";
import { isCertain, type Plan } from "./plan.ts";
import type { Refutation } from "./search.ts";
import { absent, type State } from "./values.ts";

const longAgo = Number.NEGATIVE_INFINITY;
/** Before the write of an initial value, which is invoked in line -1. */
const beginningLine = -2;

/**
 * Finds the first step whose value was never written before it ended, or whose every write had ended before the key
 * certainly held another value. `null` proves nothing.
 */
export function findSourceless(plan: Plan, beginnings: readonly State[] = [absent]): Refutation | null {
  if (plan.grows) return null;
  /** By state: the latest completion of the writes invoked so far. */
  const writtenUntil = new Array<number>(plan.values.size).fill(longAgo);
  for (const state of beginnings) writtenUntil[state] = beginningLine;
  /** By step: a line after which, and before the step began, the key held another state than the step found. */
  const differedAfter = new Array<number>(plan.steps.length).fill(longAgo);
  // The latest invocation of a completed step that shows a state, and the same for all other states.
  const shown = { state: absent, line: longAgo, otherLine: longAgo };

  for (const event of plan.events) {
    const step = plan.steps[event >= 0 ? event : ~event];
    if (step === undefined) continue;
    const found = foundBy(step.action);
    const left = leftBy(step.action);
    if (event >= 0) {
      differedAfter[event] = found === shown.state ? shown.otherLine : shown.line;
      if (left !== null) writtenUntil[left] = Math.max(writtenUntil[left] ?? longAgo, step.complete);
    } else if (isCertain(step)) {
      if (found !== null && (writtenUntil[found] ?? longAgo) <= (differedAfter[~event] ?? longAgo)) {
        return { verdict: "invalid", at: step.operation };
      }
      show(shown, left ?? found, step.invoke);
    }
  }
  return null;
}

function show(shown: { state: State; line: number; otherLine: number }, state: State | null, line: number): void {
  if (state === null) return;
  if (state !== shown.state) shown.otherLine = Math.max(shown.otherLine, Math.min(line, shown.line));
  if (line < shown.line) return;
  shown.state = state;
  shown.line = line;
}
