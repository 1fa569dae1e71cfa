/** Initial states for checking a few operations from the middle of a history, without everything before them. */

import type { Plan } from "./plan.ts";
import { absent, type State, unobserved } from "./values.ts";

/**
 * The initial states that must be tried if the key may begin in any state; `null` if they are too many to list.
 *
 * The first step that requires a certain state either finds it at the beginning or finds what a setter left. In the
 * first case, optional steps before it need not have happened, so it suffices to begin with each required state. In
 * the second case, any other initial state will do.
 */
export function beginningsOf({ steps, values }: Plan): readonly State[] | null {
  const states = new Set<State>([absent, unobserved]);
  for (const { action, optional, group } of steps) {
    if (optional || group >= 0) continue;
    switch (action.kind) {
      case "set":
      case "remove":
        break;
      case "equals":
        states.add(action.state);
        break;
      case "swap":
        states.add(action.from);
        break;
      case "differs":
        // An optional step may have made the difference.
        return null;
      case "add": {
        if (action.result === null) return null;
        const before = action.result - action.amount;
        // Sums of fractions are inexact: several numbers are possible before the add.
        if (![action.amount, action.result, before].every(Number.isSafeInteger)) return null;
        states.add(values.stateOf(before));
        break;
      }
      case "append":
        if (action.result === null) return null;
        states.add(values.stateOf(action.result.slice(0, Math.max(0, action.result.length - action.text.length))));
        break;
      default:
        return action satisfies never;
    }
  }
  return [...states];
}
