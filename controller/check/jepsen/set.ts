/** Jepsen's model `set`: the last read has all acknowledged elements, and only those that a client tried to add. */

import { count } from "../../base/words.ts";
import { type Call, keyOf } from "../workloads/calls.ts";
import { checkSet } from "../workloads/sets.ts";
import { type JepsenOperation, OperationError } from "./event.ts";
import type { Finding, Model } from "./model.ts";
import { answeredReads, certainAt, neverRead } from "./reads.ts";

const name = "set";

/** A set that starts empty and only grows. */
export const set: Model = {
  name,
  fits: (operations) =>
    operations.some(({ f }) => f === "add") &&
    (operations.some(({ f, outcome }) => f === "read" && outcome === "ok") || !repeatsAnAdd(operations)) &&
    operations.every(({ f, result }) => f === "add" || (f === "read" && (result === null || Array.isArray(result)))),
  check,
};

/** Without a read, only this distinguishes the history of a counter from that of a set. */
function repeatsAnAdd(operations: readonly JepsenOperation[]): boolean {
  const added = operations.filter(({ f }) => f === "add").map(({ value }) => keyOf(value));
  return new Set(added).size < added.length;
}

function check(operations: readonly JepsenOperation[]): Finding {
  const read = answeredReads(operations, "add").at(-1);
  if (read === undefined) return neverRead(name, "unknown");
  const elements = read.result ?? [];
  if (!Array.isArray(elements)) throw new OperationError(read, "a read of a set must return a set or a list");
  const adds = operations.filter(({ f }) => f === "add");
  const calls = new Map<Call, JepsenOperation>();
  const callOf = (operation: JepsenOperation) => {
    const call = asCall(operation, read);
    calls.set(call, operation);
    return call;
  };
  const final = callOf(read);
  const judged = checkSet([final], {
    adds: adds.map((add) => ({ element: add.value, call: callOf(add) })),
    removes: [],
    reads: [{ elements, call: final }],
    allowsRepeats: true,
  });
  const present = new Set(elements.map(keyOf));
  if (judged.verdict === "invalid") {
    const reason = `Anomaly ${present.has(keyOf(judged.about)) ? "unexpected" : "lost"}: ${judged.reason}`;
    return { name, verdict: "invalid", reason, operations: judged.calls.flatMap((call) => calls.get(call) ?? []) };
  }
  const late = adds.filter(({ outcome, value }) => outcome === "ok" && !present.has(keyOf(value)));
  if (late.length > 0) {
    const reason =
      `The last read lacks ${count(late.length, "element")} whose add was acknowledged only after that read began. ` +
      "End the test with a read that follows all adds.";
    return { name, verdict: "unknown", reason, operations: [] };
  }
  const reason = `The last read has all acknowledged elements, and ${count(present.size, "element")} in all.`;
  return { name, verdict: "valid", reason: `${reason}${remarkOn(adds, present)}`, operations: [] };
}

/** The last read need not have an add that overlaps it. As in Jepsen, it may have one that failed. */
function asCall(operation: JepsenOperation, read: JepsenOperation): Call {
  const isFinal = operation === read;
  const isCertain = isFinal || certainAt(operation) < read.invokePosition;
  return {
    client: operation.process,
    node: isFinal ? "the last read" : "the database",
    request: { type: isFinal ? "read" : "add" },
    answer: null,
    outcome: isCertain ? "ok" : "info",
    invokedAtUs: operation.invokePosition,
    completedAtUs: isCertain ? operation.completePosition : null,
    isFinal,
  };
}

function remarkOn(adds: readonly JepsenOperation[], present: ReadonlySet<string>): string {
  const possible = new Set(adds.filter(({ outcome }) => outcome !== "fail").map(({ value }) => keyOf(value)));
  const failed = [...present].find((element) => !possible.has(element));
  return failed === undefined ? "" : ` It has ${failed} although its add failed, which this model allows.`;
}
