/** Keys that hold a value before the history begins. The search begins with absent keys, so the value becomes a write. */

import type { Json } from "../../device/json.ts";
import type { History, Operation } from "./history/operations.ts";

/** The history in which `byKey` has such a write for each key. `operations` still has only those of clients. */
export function withInitialValue(history: History, value: Json = null): History {
  const byKey = [...history.byKey].map(([key, ofKey]) => [key, afterInitialWrite(ofKey, value)] as const);
  return { ...history, byKey: new Map(byKey) };
}

/** The operations on one key, after a write of `value` that ends before line 1. With `null`, the key is absent. */
export function afterInitialWrite(operations: readonly Operation[], value: Json): readonly Operation[] {
  const [first] = operations;
  if (first === undefined || value === null) return operations;
  const write: Operation = {
    process: "setup",
    op: "write",
    key: first.key,
    value,
    result: undefined,
    outcome: "ok",
    board: null,
    token: null,
    invokedAtUs: first.invokedAtUs,
    completedAtUs: first.invokedAtUs,
    invokeLine: -1,
    completeLine: 0,
  };
  return [write, ...operations];
}
