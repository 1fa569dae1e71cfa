/** Which board led the cache, and when. */

import type { CacheEvent } from "../../../../sim/services/cache/events.ts";

/** The period of one token. */
export type LeaderSpan = {
  readonly board: string;
  readonly token: number;
  readonly fromUs: number;
  readonly toUs: number;
};

/** The periods in the order of their tokens. Each begins when the controller or a client first found its leader. */
export function leadersOf(events: readonly CacheEvent[], endUs: number): readonly LeaderSpan[] {
  const spans: LeaderSpan[] = [];
  for (const { atUs, leader } of events) {
    const last = spans.at(-1);
    if (last !== undefined && leader !== null && leader.token <= last.token) {
      // A client may reach a leader before a query shows the time without one.
      if (leader.token === last.token) spans[spans.length - 1] = { ...last, toUs: endUs };
      continue;
    }
    if (last !== undefined) spans[spans.length - 1] = { ...last, toUs: Math.min(last.toUs, atUs) };
    if (leader !== null) spans.push({ ...leader, fromUs: atUs, toUs: endUs });
  }
  return spans;
}

/** Omits the events before `atUs`, except the one with which the present leader began. */
export function dropEventsBefore(events: readonly CacheEvent[], atUs: number): CacheEvent[] {
  const earlier = events.filter((event) => event.atUs < atUs);
  const present = leadersOf(earlier, atUs).findLast(({ toUs }) => toUs === atUs);
  return events.filter((event) => event.atUs >= atUs || event.atUs === present?.fromUs);
}
