/** Which board led each partition, and when. */

import type { EventLogEvent } from "../../../sim/services/event-log/events.ts";
import type { Period } from "../findings.ts";

/** One leader epoch of a partition. */
export type LeaderSpan = Period & { readonly partition: number; readonly board: string; readonly epoch: number };

/** The spans in the order of their starts. Where Raft's log was not observed, each begins when a client reached its leader. */
export function leadersOf(events: readonly EventLogEvent[], endUs: number): readonly LeaderSpan[] {
  const spans: LeaderSpan[] = [];
  const latest = new Map<number, { readonly epoch: number; toUs: number }>();
  for (const event of events) {
    if (event.kind !== "partition" && event.kind !== "partitionReached") continue;
    const { atUs, partition, leader: board, leaderEpoch: epoch } = event;
    const before = latest.get(partition);
    if (before !== undefined && epoch <= before.epoch) continue;
    if (before !== undefined) before.toUs = atUs;
    const span = { partition, board: board ?? "", epoch, fromUs: atUs, toUs: endUs };
    latest.set(partition, span);
    if (board !== null) spans.push(span);
  }
  return spans;
}

/** Omits the events before `atUs`, except the latest about each partition, replica, group and client. */
export function withoutPast(events: readonly EventLogEvent[], atUs: number): EventLogEvent[] {
  const earlier = events.filter((event) => event.atUs < atUs);
  const latest = new Set(new Map(earlier.map((event) => [subjectOf(event), event])).values());
  return events.filter((event) => event.atUs >= atUs || latest.has(event));
}

function subjectOf(event: EventLogEvent): string {
  const fields: Readonly<Record<string, unknown>> = event;
  return JSON.stringify(["kind", "topic", "partition", "board", "group", "client"].map((name) => fields[name]));
}
