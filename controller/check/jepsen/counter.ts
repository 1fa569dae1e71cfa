/** Jepsen's model `counter`: each read counts the adds that were acknowledged before it, and at most those that had begun. */

import { count } from "../../base/words.ts";
import { counterBounds } from "../linearizability/counter-bounds.ts";
import { type JepsenOperation, OperationError } from "./event.ts";
import type { KeyFinding, Model } from "./model.ts";
import { answeredReads, certainAt, neverRead } from "./reads.ts";

const name = "counter";

/** A counter that starts at 0. */
export const counter: Model = {
  name,
  fits: (operations) =>
    operations.some(({ f }) => f === "add") &&
    operations.every(({ f, value, result, outcome }) =>
      f === "add" ? typeof value === "number" : f === "read" && (outcome !== "ok" || typeof result === "number"),
    ),
  check,
};

function check(operations: readonly JepsenOperation[]): KeyFinding {
  const reads = answeredReads(operations, "add");
  const adds = operations.filter(({ f, outcome }) => f === "add" && outcome !== "fail");
  const boundsOf = counterBounds(
    adds.map((add) => ({ delta: numberOf(add, add.value), beganAt: add.invokePosition, certainAt: certainAt(add) })),
  );
  for (const read of reads) {
    const value = numberOf(read, read.result);
    const { min, max } = boundsOf(read.invokePosition, certainAt(read));
    if (value >= min && value <= max) continue;
    const reason =
      `Anomaly ${value < min ? "read-too-low" : "read-too-high"}: a read returned ${value}, but the counter was ` +
      `${min === max ? min : `between ${min} and ${max}`} while it ran. It must count all adds that were acknowledged ` +
      "before it began, and may count the others that had begun before it ended.";
    const lastAdd = adds.findLast((add) => certainAt(add) < read.invokePosition);
    return { name, verdict: "invalid", reason, operations: lastAdd === undefined ? [read] : [lastAdd, read] };
  }
  if (reads.length === 0) return { ...neverRead(name), isUnread: true };
  const reason = `No read is outside the bounds that the adds set (${count(reads.length, "read")}, ${count(adds.length, "add")}).`;
  return { name, verdict: "valid", reason, operations: [] };
}

function numberOf(operation: JepsenOperation, value: unknown): number {
  if (typeof value === "number" && Number.isSafeInteger(value)) return value;
  throw new OperationError(operation, "the value of a counter's add or read must be a whole number below 2^53");
}
