/** Jepsen's model `set`: the last read has all elements that were acknowledged or read before it. */

import { count } from "../../base/words.ts";
import { identityOf } from "../workloads/sets.ts";
import { invented, isLost, missed, remarkOnFailed, returnedBy, traceSet } from "./elements.ts";
import type { JepsenOperation } from "./event.ts";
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
  const added = operations.filter(({ f }) => f === "add").map(({ value }) => identityOf(value));
  return new Set(added).size < added.length;
}

function check(operations: readonly JepsenOperation[]): Finding {
  const read = answeredReads(operations, "add").at(-1);
  if (read === undefined) return neverRead(name);
  const { elements, unexpected } = traceSet(operations);
  if (unexpected[0] !== undefined) return invented(name, unexpected[0]);
  const present = new Set(returnedBy(read).map(identityOf));
  for (const element of elements.filter(({ add }) => !present.has(identityOf(add.value)))) {
    if (certainAt(element.known) < read.invokePosition) return missed(name, "lost", element, read);
    // The read that ended last may have begun long before the others.
    if (element.lastMiss && isLost(element)) return missed(name, "lost", element, element.lastMiss);
  }
  const late = operations.filter(
    ({ f, outcome, value }) => f === "add" && outcome === "ok" && !present.has(identityOf(value)),
  );
  if (late.length > 0) {
    const reason =
      `The last read lacks ${count(late.length, "element")} whose add was acknowledged only after that read began. ` +
      "End the test with a read that follows all adds and other reads.";
    return { name, verdict: "unknown", reason, operations: [] };
  }
  const stale = elements.filter(({ lastMiss }) => lastMiss !== undefined).length;
  const remark = stale === 0 ? "" : ` Other reads missed ${count(stale, "element")}: see --model set-full.`;
  const reason = `The last read has all acknowledged elements, and ${count(present.size, "element")} in all.`;
  return { name, verdict: "valid", reason: reason + remarkOnFailed(elements) + remark, operations: [] };
}
