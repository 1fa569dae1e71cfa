/**
 * A hybrid clock, after Kulkarni and others: like Lamport's, but it also shows the time of day. It is never further
 * from the true time than the worst clock among the nodes has been.
 *
 * Use the wall clock. While it stands still, goes back or is behind a received stamp, keep the largest time and count
 * the events instead.
 */

import type { Node } from "../../node/index.ts";
import type { Clock } from "./clock.ts";

/** A time in ms, and the number of events since it was first used. */
export type HybridStamp = readonly [ms: number, count: number];

/** Creates a hybrid clock for this node. */
export function hybridClock(node: Node): Clock<HybridStamp> {
  let latest: HybridStamp = [0, 0];

  function tick(): HybridStamp {
    const [ms, count] = latest;
    latest = node.nowMs > ms ? [node.nowMs, 0] : [ms, count + 1];
    return latest;
  }

  return {
    tick,
    receive(sent) {
      if (isEarlier(latest, sent)) latest = sent;
      return tick();
    },
  };
}

/** Whether stamp `one` is smaller than `other`. */
export function isEarlier(one: HybridStamp, other: HybridStamp): boolean {
  return one[0] === other[0] ? one[1] < other[1] : one[0] < other[0];
}
