/** Follows each element of a growing set through all reads, for the models `set` and `set-full`. */

import type { Json } from "../../../device/json.ts";
import { show } from "../history/history.ts";
import { identityOf } from "../workloads/sets.ts";
import { type JepsenOperation, OperationError } from "./event.ts";
import type { Finding } from "./model.ts";
import { anomaly, answeredReads, certainAt } from "./reads.ts";

/** An element that a client tried to add. "Last" refers to the order in which the reads began. */
export type Element = {
  /** The first attempt. */
  readonly add: JepsenOperation;
  /** The first attempt that did not fail. */
  possibleAdd?: JepsenOperation;
  /** The acknowledged add or the read of the element that ended first. Without either, the first attempt. */
  known: JepsenOperation;
  lastPresent?: JepsenOperation;
  /** The last read that lacks the element, although it began after the element was known. */
  lastMiss?: JepsenOperation;
  /** A read that returned it twice. */
  duplicated?: JepsenOperation;
};

/** A read of an element that no client had tried to add by then. */
export type Unexpected = { readonly value: Json; readonly operations: readonly JepsenOperation[] };

/** What the reads show. */
export type SetTrace = {
  /** Those that succeeded, in the order in which they began. */
  readonly reads: readonly JepsenOperation[];
  readonly elements: readonly Element[];
  readonly unexpected: readonly Unexpected[];
};

/** The verdict and the figures need the same trace, which takes seconds for millions of returned elements. */
const traces = new WeakMap<readonly JepsenOperation[], SetTrace>();

/** Visits only the elements that each read returned, so the time is linear in the size of the history. */
export function traceSet(operations: readonly JepsenOperation[]): SetTrace {
  const trace = traces.get(operations) ?? followReads(operations);
  traces.set(operations, trace);
  return trace;
}

function followReads(operations: readonly JepsenOperation[]): SetTrace {
  const reads = answeredReads(operations, "add").sort((a, b) => a.invokePosition - b.invokePosition);
  const elements = new Map<unknown, Element>();
  const unexpected = new Map<unknown, Unexpected>();
  for (const add of operations.filter(({ f }) => f === "add")) {
    const element: Element = elements.get(identityOf(add.value)) ?? { add, known: add };
    if (add.outcome !== "fail") element.possibleAdd ??= add;
    if (certainAt(add) < certainAt(element.known)) element.known = add;
    elements.set(identityOf(add.value), element);
  }
  for (const [at, read] of reads.entries()) {
    for (const value of returnedBy(read)) {
      const element = elements.get(identityOf(value));
      if (element === undefined || certainAt(read) < element.add.invokePosition) {
        unexpected.set(identityOf(value), { value, operations: element === undefined ? [read] : [read, element.add] });
      } else if (element.lastPresent === read) element.duplicated ??= read;
      else {
        noteMiss(element, reads[at - 1]);
        element.lastPresent = read;
        if (certainAt(read) < certainAt(element.known)) element.known = read;
      }
    }
  }
  for (const element of elements.values()) noteMiss(element, reads.at(-1));
  return { reads, elements: [...elements.values()], unexpected: [...unexpected.values()] };
}

function noteMiss(element: Element, read: JepsenOperation | undefined): void {
  if (read === undefined || read === element.lastPresent) return;
  if (certainAt(element.known) < read.invokePosition) element.lastMiss = read;
}

/** Whether the read that began last lacks an element that was known by then. */
export function isLost({ lastMiss, lastPresent }: Element): boolean {
  return lastMiss !== undefined && lastMiss.invokePosition > (lastPresent?.invokePosition ?? 0);
}

/** The elements of a read or a drain. @throws OperationError if its result is no collection. */
export function returnedBy(operation: JepsenOperation): readonly Json[] {
  const elements = operation.result ?? [];
  if (Array.isArray(elements)) return elements;
  throw new OperationError(operation, `a ${operation.f} must return a set or a list in this model`);
}

/** The finding on a read that lacks an element. */
export function missed(name: string, kind: "lost" | "stale", { add, known }: Element, read: JepsenOperation): Finding {
  const why = known.f === "add" ? "its add was acknowledged" : "another read had returned it";
  const text = `${kind === "lost" ? "the last" : "a"} read lacks ${show(add.value)}, although ${why} before this read began.`;
  return anomaly(name, `${kind}: ${text}`, known.f === "add" ? [known, read] : [add, known, read]);
}

/** The finding on a read of an element that was not added. */
export function invented(name: string, { value, operations }: Unexpected): Finding {
  return anomaly(name, `unexpected: a read returned ${show(value)}, which no client had added by then.`, operations);
}

/** Jepsen accepts an element whose add failed, but the user should know of it. */
export function remarkOnFailed(elements: readonly Element[]): string {
  const failed = elements.find(
    ({ possibleAdd, lastPresent }) => possibleAdd === undefined && lastPresent !== undefined,
  );
  return failed ? ` A read has ${show(failed.add.value)} although its add failed, which this model allows.` : "";
}
