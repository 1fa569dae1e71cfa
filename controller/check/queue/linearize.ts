/**
 * Decides the linearizability of a FIFO queue with distinct values in O(n log n) time.
 *
 * Such a history is linearizable unless it has one of four violations: Henzinger, Sezgin and Vafeiadis,
 * "Aspect-Oriented Linearizability Proofs" (CONCUR 2013). For an empty dequeue, the violation is a chain of elements that
 * covers it: Bouajjani, Emmi, Enea and Hamza, "On Reducing Linearizability to State Reachability" (arXiv:1502.06882).
 * The order is built by removing one element at a time, as in Lee and Mathur, "Efficient Decrease-and-Conquer
 * Linearizability Monitoring" (arXiv:2410.04581).
 */

import { type Element, pairCalls, type QueueCall, type Violation } from "./elements.ts";

/** A call, and the position in real time at which it takes effect. */
export type Point = { readonly call: QueueCall; readonly at: number };

const never = Number.POSITIVE_INFINITY;

/** An order of the calls, or a violation. The calls have distinct values, and are given by their starts. */
export function linearizeQueue(calls: readonly QueueCall[]): Point[] | Violation {
  const elements = pairCalls(calls);
  if ("kind" in elements) return elements;
  const empties = calls.filter(({ value, outcome }) => value === null && outcome === "ok");
  const markers = placeEmpties(empties, elements);
  if ("kind" in markers) return markers;
  const sorted = sortElements([...elements, ...markers]);
  return "kind" in sorted ? sorted : pointsOf(sorted);
}

/**
 * Finds the first moment of each empty dequeue at which no element must be in the queue. Returns a marker for each: an
 * element that enters and leaves at that moment, which is possible only in an empty queue.
 */
function placeEmpties(empties: readonly QueueCall[], elements: readonly Element[]): Element[] | Violation {
  const waiting = latestFirst(elements, entersBy);
  const markers: Element[] = [];
  let at = Number.NEGATIVE_INFINITY;
  for (const dequeue of empties) {
    at = Math.max(at, dequeue.start);
    for (let next = waiting.at(-1); next !== undefined && entersBy(next) < at; next = waiting.at(-1)) {
      at = Math.max(at, staysUntil(next));
      waiting.pop();
    }
    if (at > dequeue.end) return { kind: "not empty", dequeue, present: coverOf(dequeue, elements) };
    const instant = { ...dequeue, start: at, end: at };
    markers.push({ enqueue: instant, dequeue: instant });
  }
  return markers;
}

/** The shortest chain of elements that keeps the queue occupied throughout a call, given that there is one. */
function coverOf({ start, end }: QueueCall, elements: readonly Element[]): readonly Element[] {
  const waiting = latestFirst(elements, entersBy);
  const chain: Element[] = [];
  for (let at = start; at <= end;) {
    const entered = waiting.splice(waiting.findLastIndex((each) => entersBy(each) >= at) + 1);
    const longest = entered.reduce((best, each) => (staysUntil(each) >= staysUntil(best) ? each : best));
    chain.push(longest);
    at = staysUntil(longest);
  }
  return chain;
}

/**
 * Puts elements into the order in which they pass through the queue. The next one is either that which must enter first
 * or that which must leave first. If each of these has to follow the other, no order exists.
 */
function sortElements(elements: readonly Element[]): Element[] | Violation {
  const byEntry = latestFirst(elements, entersBy);
  const byExit = latestFirst(elements, leavesBy);
  const sorted = new Set<Element>();
  for (;;) {
    const firstIn = byEntry.at(-1);
    const firstOut = byExit.at(-1);
    if (firstIn === undefined || firstOut === undefined) return [...sorted];
    if (sorted.has(firstIn)) byEntry.pop();
    else if (sorted.has(firstOut)) byExit.pop();
    else if (firstOut.enqueue.start <= entersBy(firstIn)) sorted.add(firstOut);
    else if (firstOut.dequeue === undefined || staysUntil(firstIn) <= leavesBy(firstOut)) sorted.add(firstIn);
    else return { kind: "reordered", dequeue: firstOut.dequeue, older: firstIn, newer: firstOut };
  }
}

/** Lets each call take effect as early as the order of the elements allows. */
function pointsOf(sorted: readonly Element[]): Point[] {
  const points: Point[] = [];
  let enteredAt = Number.NEGATIVE_INFINITY;
  let leftAt = Number.NEGATIVE_INFINITY;
  for (const element of sorted) {
    const { enqueue, dequeue } = element;
    enteredAt = Math.max(enteredAt, enqueue.start);
    leftAt = Math.max(leftAt, enteredAt, staysUntil(element));
    const isMarker = enqueue === dequeue;
    if (!isMarker) points.push({ call: enqueue, at: enteredAt });
    if (dequeue !== undefined && leftAt < never) points.push({ call: dequeue, at: leftAt });
  }
  return points.sort((a, b) => a.at - b.at);
}

function entersBy({ enqueue }: Element): number {
  return enqueue.end;
}

function staysUntil({ dequeue }: Element): number {
  return dequeue?.start ?? never;
}

function leavesBy({ dequeue }: Element): number {
  return dequeue?.end ?? never;
}

/** A stack with the earliest element on top. */
function latestFirst(elements: readonly Element[], timeOf: (element: Element) => number): Element[] {
  return elements.toSorted((a, b) => timeOf(b) - timeOf(a) || 0);
}
