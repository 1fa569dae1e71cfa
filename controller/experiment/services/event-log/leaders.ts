/** Which board led each partition, and when. */

import type { EventLogEvent } from "../../../../sim/services/event-log/events.ts";
import type { Period } from "../findings.ts";

/** One leader epoch of a partition. */
export type LeaderSpan = Period & { readonly partition: number; readonly board: string; readonly epoch: number };

/** The spans in the order of their starts. Each begins when the controller or a client first found its leader. */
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

/** Omits the events before `atUs`, except the latest about each partition, replica, group and client that exists then. */
export function dropEventsBefore(events: readonly EventLogEvent[], atUs: number): EventLogEvent[] {
  const earlier = events.filter((event) => event.atUs < atUs);
  const latest = new Set<EventLogEvent>();
  const [seen, deleted] = [new Set<string>(), new Set<string>()];
  for (const event of earlier.reverse()) {
    const [subject, owners] = [subjectOf(event), ownersOf(event)];
    if (event.kind.endsWith("Deleted")) deleted.add(owners[0] ?? "");
    else if (!seen.has(subject) && !owners.some((owner) => deleted.has(owner))) latest.add(event);
    seen.add(subject);
  }
  return events.filter((event) => event.atUs >= atUs || latest.has(event));
}

/** The things whose deletion makes an event obsolete, the smallest first. */
function ownersOf(event: EventLogEvent): readonly string[] {
  if (!("group" in event)) return "topic" in event ? [`topic ${event.topic}`] : [];
  const group = `group ${event.group}`;
  return "topic" in event ? [`offset ${event.topic} ${event.partition} of ${group}`, group] : [group];
}

function subjectOf(event: EventLogEvent): string {
  const fields: Readonly<Record<string, unknown>> = event;
  return JSON.stringify(["kind", "topic", "partition", "board", "group", "client"].map((name) => fields[name]));
}
