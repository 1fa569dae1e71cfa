/** Compares the clocks of nodes with the true order of events. */

import type { Json } from "../../../../device/json.ts";

/** `consistent`: if a leads to b, then a's timestamp is smaller. `exact`: and only then. */
export type ClockPromise = "consistent" | "exact";

/** One turn of a node. It leads to the node's next turn, and to the turns that its messages start. */
export type CausalEvent = {
  readonly node: string;
  /** All events that lead to this one. */
  readonly past: ReadonlySet<CausalEvent>;
};

/** An event and the timestamp that its node gave it. */
export type StampedEvent = { readonly event: CausalEvent; readonly stamp: Json };

/** Returns the first contradiction to a promise in one sentence, or `null`. The first `agreeing` events have none. */
export function checkClocks<Stamp extends Json>(
  promise: ClockPromise,
  events: readonly StampedEvent[],
  isSmaller: (one: Stamp, other: Stamp) => boolean,
  agreeing = 0,
): string | null {
  function contradictionOf(one: StampedEvent, other: StampedEvent): string | null {
    const leads = other.event.past.has(one.event);
    // The caller knows the type of its stamps.
    const smaller = isSmaller(one.stamp as Stamp, other.stamp as Stamp);
    if (leads === smaller || (smaller && promise !== "exact")) return null;
    const names = `${one.event.node}'s event with timestamp ${JSON.stringify(one.stamp)}`;
    const later = `${other.event.node}'s event with ${JSON.stringify(other.stamp)}`;
    return `${names} ${leads ? "leads to" : "has nothing to do with"} ${later}.`;
  }
  for (const latest of events.slice(agreeing)) {
    for (const earlier of events.slice(0, events.indexOf(latest))) {
      const problem = contradictionOf(earlier, latest) ?? contradictionOf(latest, earlier);
      if (problem !== null) return problem;
    }
  }
  return null;
}
