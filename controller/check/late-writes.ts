/**
 * Checks that no write with an older fencing token follows one with a newer token. A client that makes such a write has lost
 * its lock without noticing, and overwrites the work of its successors.
 */

import { seconds } from "../base/words.ts";
import { countOf } from "./explain.ts";
import { show, showName } from "./history/history.ts";
import type { History, Operation } from "./history/operations.ts";

/** A write that came too late, and the writes of later holders before it. */
export type LateWrite = {
  readonly key: string;
  readonly reason: string;
  /** The last write of a later holder, then the late one. */
  readonly operations: readonly [Operation, Operation];
};

/** Finds the first late write of each key that has one. */
export function findLateWrites({ byKey }: History): readonly LateWrite[] {
  return [...byKey].flatMap(([key, operations]) => lateWriteOf(key, operations) ?? []);
}

/** Why there is no order of all operations with this write. */
export function contradictionBy({ operations: [, late] }: LateWrite): string {
  return `${showName(late.process)} wrote without its lock. No order of all operations explains what clients saw after that.`;
}

/** Whether the clients of a history had locks. */
export function hasTokens({ operations }: History): boolean {
  return operations.some(({ token }) => token !== null);
}

type Held = Operation & { readonly token: number; readonly completeLine: number };

function lateWriteOf(key: string, operations: readonly Operation[]): LateWrite | null {
  const held = operations.filter(isHeld);
  const writes = held.filter(({ op }) => op !== "read");
  const completed = writes.toSorted((one, other) => one.completeLine - other.completeLine);
  let next = 0;
  let newest: Held | null = null;
  for (const write of writes) {
    for (let before = completed[next]; before !== undefined; before = completed[next]) {
      if (before.completeLine > write.invokeLine) break;
      if (newest === null || before.token >= newest.token) newest = before;
      next += 1;
    }
    if (newest === null || write.token >= newest.token) continue;
    return { key, reason: reasonOf(write, newest, held), operations: [newest, write] };
  }
  return null;
}

function isHeld(operation: Operation): operation is Held {
  return operation.token !== null && operation.outcome === "ok" && operation.completeLine !== null;
}

function reasonOf(late: Held, newest: Held, held: readonly Held[]): string {
  const later = held.filter(({ token, completeLine }) => token > late.token && completeLine < late.invokeLine);
  const lost = later.filter(({ op }) => op !== "read").length;
  const holders = [...new Set(later.map(({ process }) => showName(process)))];
  const [first = newest] = later;
  const have = holders.length === 1 ? "has" : "have";
  return (
    `${showName(late.process)} wrote ${written(late)} to "${showName(late.key)}" at ${seconds(late.invokedAtUs)}, and believed that it still had the lock. ` +
    `But ${holders.join(" and ")} ${have} had it since ${seconds(first.invokedAtUs)}. ` +
    `This overwrote ${countOf(lost, "later write")}, the last of them ${written(newest)} by ${showName(newest.process)}. ` +
    `The tokens in the history show the order: ${late.token} is older than ${newest.token}.`
  );
}

/** The value that a write left behind. */
function written({ op, value }: Operation): string {
  return show(op === "cas" && Array.isArray(value) ? value[1] : value);
}
