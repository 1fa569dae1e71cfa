/** How long an element of a growing set takes to be visible on all nodes, as Jepsen's checker `set-full` defines it. */

import { type Call, endOf } from "../../check/workloads/calls.ts";
import { identityOf, type SetHistory } from "../../check/workloads/sets.ts";

/** An element that all reads returned from some time on. */
export type StableElement = {
  /** When its addition was acknowledged or a read first returned it, whichever was earlier. */
  readonly knownAtUs: number;
  /** From then to the start of the last read without it, in whole milliseconds; 0 if no later read missed it. */
  readonly latencyMs: number;
};

type Element = {
  readonly addedAtUs: number;
  knownAtUs: number;
  /** The read that began last among those that returned it, and among those that did not. */
  lastPresent: Call | null;
  lastAbsent: Call | null;
};

/** The stable elements. Those that were lost or never read have no latency. */
export function stableElements({ adds, reads }: Pick<SetHistory, "adds" | "reads">): readonly StableElement[] {
  const elements = new Map<unknown, Element>();
  for (const { element, call } of adds.toSorted(byStart)) {
    const key = identityOf(element);
    const state = elements.get(key) ?? { addedAtUs: call.invokedAtUs, knownAtUs: Infinity, ...unread };
    if (call.outcome === "ok") state.knownAtUs = Math.min(state.knownAtUs, endOf(call));
    elements.set(key, state);
  }
  for (const { elements: found, call } of reads.toSorted(byStart)) {
    for (const element of found) {
      const state = elements.get(identityOf(element));
      if (state === undefined) continue;
      state.lastPresent = call;
      state.knownAtUs = Math.min(state.knownAtUs, endOf(call));
    }
    for (const state of elements.values()) {
      if (state.addedAtUs > endOf(call)) break;
      if (state.lastPresent !== call) state.lastAbsent = call;
    }
  }
  return [...elements.values()].flatMap(({ knownAtUs, lastPresent, lastAbsent }) => {
    const absentAtUs = lastAbsent?.invokedAtUs ?? -1;
    // The final reads begin at the same time: an element that one of them misses is lost.
    if (lastPresent === null || lastPresent.invokedAtUs <= absentAtUs || lastAbsent?.isFinal === true) return [];
    return [{ knownAtUs, latencyMs: Math.floor(Math.max(0, absentAtUs - knownAtUs) / 1_000) }];
  });
}

const unread = { lastPresent: null, lastAbsent: null } as const;

function byStart(one: { readonly call: Call }, other: { readonly call: Call }): number {
  return one.call.invokedAtUs - other.call.invokedAtUs;
}
