/** Finds a route of an HTTP service that never works. Its requests have no definite answers, so the model cannot check them. */

import type { Call, Judged } from "../../check/workloads/calls.ts";
import { bodyText } from "../clients/body-text.ts";
import { byKind } from "../clients/recovery/baseline.ts";
import type { NodeFault } from "../plan/faults/kinds.ts";

/** A segment without a digit may still be an id, whose few requests have all had bad luck. */
const errorsMin = 5;

/** The calls that have got a response or an error, but no success, although no fault was active. */
function errorsWithoutFault(calls: readonly Call[], faults: readonly NodeFault[]): readonly Call[] {
  return calls.filter(
    ({ outcome, invokedAtUs, completedAtUs }) =>
      outcome !== "ok" &&
      completedAtUs !== null &&
      !faults.some(({ fromUs, toUs }) => fromUs <= completedAtUs && invokedAtUs <= toUs),
  );
}

/** An undecided promise for the first route that has only failed; `null` if there is none. */
export function judgeRoutes(calls: readonly Call[], faults: readonly NodeFault[]): Judged | null {
  for (const [route, ofRoute] of byKind(calls)) {
    const errors = ofRoute.some(({ outcome }) => outcome === "ok") ? [] : errorsWithoutFault(ofRoute, faults);
    const first = errors[0]?.answer;
    if (errors.length < errorsMin || first == null) continue;
    const reason = `None of ${ofRoute.length} requests "${route}" succeeded. The first error was ${bodyText(first, 200)}.`;
    return { name: "answers", verdict: "unknown", reason, calls: [] };
  }
  return null;
}
