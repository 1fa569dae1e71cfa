/** Ends a timer that renews itself without a pause. Each check would run it a million times, and take minutes. */

import type { Node } from "../../../device/node/index.ts";
import { LearnerMistake } from "./mistakes.ts";

const renewalsMax = 1_000;

/** Makes the node's `after` throw once timers of less than 1 ms have started each other too many times in a row. */
export function limitInstantTimers(node: Node): void {
  const startTimer = node.after;
  /** How many such timers have led to the code that is running. */
  let renewals = 0;
  const after: Node["after"] = (ms, then) => {
    if (!(ms < 1) || typeof then !== "function") return startTimer(ms, then);
    if (renewals === renewalsMax)
      throw new LearnerMistake("This timer renews itself at once, without end. Give it a pause, or a reason to stop.");
    const next = renewals + 1;
    return startTimer(ms, () => {
      renewals = next;
      then();
      renewals = 0;
    });
  };
  Object.assign(node, { after });
}
