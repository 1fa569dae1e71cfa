/** Helpers of the models that judge reads without a search for an order. */

import { type JepsenOperation, OperationError } from "./event.ts";
import type { Finding } from "./model.ts";

/**
 * The reads that succeeded, in the order of their answers.
 *
 * @throws OperationError at a function other than `read` and `change`.
 */
export function answeredReads(operations: readonly JepsenOperation[], change: string): JepsenOperation[] {
  const other = operations.find(({ f }) => f !== "read" && f !== change);
  if (other !== undefined) throw new OperationError(other, `the function must be "${change}" or "read" in this model`);
  const reads = operations.filter(({ f, outcome }) => f === "read" && outcome === "ok");
  return reads.sort((one, another) => certainAt(one) - certainAt(another));
}

/** The position from which an operation has certainly taken effect; infinite unless it succeeded. */
export function certainAt({ outcome, completePosition }: JepsenOperation): number {
  return (outcome === "ok" ? completePosition : null) ?? Number.POSITIVE_INFINITY;
}

/** The finding on a history without a successful read. Jepsen calls it valid, except for a set, but it shows nothing. */
export function neverRead(name: string): Finding {
  const reason = "No read succeeded, so the history cannot show an anomaly. End the test with a read.";
  return { name, verdict: "unknown", reason, operations: [] };
}

/** The verdict `invalid`. The text begins with the anomaly's name. */
export function anomaly(name: string, text: string, operations: readonly JepsenOperation[]): Finding {
  return { name, verdict: "invalid", reason: `Anomaly ${text}`, operations };
}
