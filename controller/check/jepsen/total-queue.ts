/** Jepsen's model `total-queue`: what goes in must come out, in any order and at least once. */

import { count } from "../../base/words.ts";
import { show } from "../history/history.ts";
import { identityOf } from "../workloads/sets.ts";
import { returnedBy, type Unexpected } from "./elements.ts";
import { type JepsenOperation, OperationError } from "./event.ts";
import type { Figures, Finding, Model } from "./model.ts";
import { anomaly, certainAt } from "./reads.ts";

const name = "total-queue";
const isKnown = ({ f }: JepsenOperation) => f === "enqueue" || f === "dequeue" || f === "drain";

/** A queue that starts empty, and that the clients empty in the end. */
export const totalQueue: Model = {
  name,
  fits: (operations) => operations.every(isKnown) && operations.some(({ f }) => f !== "enqueue"),
  check,
  figuresOf,
};

function check(operations: readonly JepsenOperation[]): Finding {
  const { tallies, unexpected } = traceQueue(operations);
  const [stray] = unexpected;
  if (stray !== undefined) {
    return anomaly(name, `unexpected: ${show(stray.value)} came out, but no client had enqueued it.`, stray.operations);
  }
  const finding = (verdict: Finding["verdict"], reason: string): Finding => ({ name, verdict, reason, operations: [] });
  // Of equal elements, those that were acknowledged last are the most likely to be still in the queue.
  const missing = tallies.flatMap(({ acknowledged, taken }) => acknowledged.slice(taken));
  if (missing.length === 0) return finding("valid", "All acknowledged elements came out. Their order is not checked.");
  const end = lastEmptying(operations);
  const overdue = missing.filter((enqueue) => certainAt(enqueue) < (end?.invokePosition ?? 0));
  const crashed = operations.filter(({ f, outcome }) => f !== "enqueue" && outcome === "info");
  const excusedMax = crashed.some(({ f }) => f === "drain") ? Infinity : crashed.length;
  const [first] = overdue;
  const loss = `${count(missing.length, "acknowledged element")} never came out`;
  if (end !== undefined && first !== undefined && overdue.length > excusedMax) {
    const doubt = excusedMax === 0 ? "" : ` Dequeues with an unknown outcome explain at most ${excusedMax}.`;
    const premise = end.foundEmpty ? " The last dequeue failed because the queue was empty." : "";
    return anomaly(name, `lost: ${loss}, starting with ${show(first.value)}.${doubt}${premise}`, [first, end]);
  }
  const excuse =
    missing.length > excusedMax
      ? "the queue may not be empty. End the test with a drain that follows all enqueues"
      : `${count(crashed.length, "dequeue or drain", "dequeues or drains")} with an unknown outcome may explain that`;
  return finding("unknown", `${loss}, but ${excuse}.`);
}

/** The last drain that succeeded. A test may instead end with dequeues that find the queue empty. */
function lastEmptying(operations: readonly JepsenOperation[]): JepsenOperation | undefined {
  const busy = operations.findLast(({ f, result }) => f === "drain" || (f === "dequeue" && result !== null));
  return operations.findLast((each) =>
    each.f === "dequeue"
      ? showsEmptyQueue(each) && (each.completePosition ?? 0) > (busy?.invokePosition ?? 0)
      : each.f === "drain" && each.outcome === "ok",
  );
}

/** A dequeue that fails for another reason, such as a refused connection, has not seen the queue. */
function showsEmptyQueue({ outcome, result, foundEmpty }: JepsenOperation): boolean {
  return outcome === "ok" ? result === null : foundEmpty === true;
}

/** How often one value went in and came out. */
type Tally = { readonly attempted: number; readonly acknowledged: readonly JepsenOperation[]; readonly taken: number };

function traceQueue(operations: readonly JepsenOperation[]): { tallies: Tally[]; unexpected: Unexpected[] } {
  const other = operations.find((each) => !isKnown(each));
  if (other) throw new OperationError(other, 'the function must be "enqueue", "dequeue" or "drain" in this model');
  const enqueues = operations.filter(({ f }) => f === "enqueue");
  const attempts = Map.groupBy(enqueues, ({ value }) => identityOf(value));
  const taken = new Map<unknown, number>();
  const unexpected: Unexpected[] = [];
  for (const taker of operations.filter(({ f, outcome }) => f !== "enqueue" && outcome === "ok")) {
    for (const value of taker.f === "drain" ? returnedBy(taker) : [taker.result]) {
      const identity = identityOf(value);
      const first = attempts.get(identity)?.[0];
      if (first && first.invokePosition < certainAt(taker)) taken.set(identity, (taken.get(identity) ?? 0) + 1);
      else if (taker.result !== null) unexpected.push({ value, operations: first ? [taker, first] : [taker] });
    }
  }
  const tallies = [...attempts].map(([identity, all]) => ({
    attempted: all.length,
    acknowledged: all.filter(({ outcome }) => outcome === "ok").sort((a, b) => certainAt(a) - certainAt(b)),
    taken: taken.get(identity) ?? 0,
  }));
  return { tallies, unexpected };
}

function figuresOf(keys: readonly (readonly JepsenOperation[])[]): Figures {
  const traces = keys.map(traceQueue);
  const all = traces.flatMap(({ tallies }) => tallies);
  const total = (countOf: (tally: Tally) => number) => all.reduce((sum, each) => sum + Math.max(0, countOf(each)), 0);
  const counts = {
    attempted: total(({ attempted }) => attempted),
    acknowledged: total(({ acknowledged }) => acknowledged.length),
    ok: total(({ attempted, taken }) => Math.min(attempted, taken)),
    lost: total(({ acknowledged, taken }) => acknowledged.length - taken),
    recovered: total(({ attempted, acknowledged, taken }) => Math.min(attempted, taken) - acknowledged.length),
    duplicated: total(({ attempted, taken }) => taken - attempted),
    unexpected: traces.flatMap(({ unexpected }) => unexpected).length,
  };
  return { counts };
}
