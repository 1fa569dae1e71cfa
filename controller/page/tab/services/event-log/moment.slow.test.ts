import { expect, inject, test } from "vitest";
import type { EventLogEvent } from "../../../../../sim/services/event-log/events.ts";
import type { Film } from "../../../film/film.ts";
import { answersUntil } from "../answers.ts";
import { filmedBuiltIn } from "../services.fixture.ts";
import { EventLogState } from "./state.ts";

/** The events as earlier releases stored them: each replica sampled on its own, at most every 50 ms. */
function thinned(events: readonly EventLogEvent[]): readonly EventLogEvent[] {
  const last = new Map<string, Extract<EventLogEvent, { readonly kind: "replicaLog" }>>();
  return events.flatMap((event): readonly EventLogEvent[] => {
    if (event.kind !== "replicaLog") return [event];
    const { isExact: _, ...sample } = event;
    const before = last.get(sample.board);
    const hasGrown = before?.lastEpoch === sample.lastEpoch && before.endOffset <= sample.endOffset;
    if (hasGrown && sample.atUs < before.atUs + 50_000) return [];
    last.set(sample.board, sample);
    return [sample];
  });
}

/** What the panel shows that cannot be true of one moment, for moments 23 ms apart. */
function contradictionsIn(film: Film, events: readonly EventLogEvent[], isAcksAll: boolean): readonly string[] {
  const state = new EventLogState();
  const found: string[] = [];
  for (let atUs = 2_000_000; atUs < film.summary.endUs; atUs += 23_000) {
    const [partition] = state.moveTo(events, atUs, film).partitions.values();
    const { roles, logs, highWatermark, commit } = partition ?? expect.unreachable();
    const end = logs.get(roles.leader ?? "")?.endOffset ?? 0;
    const ends = roles.isr.map((board) => logs.get(board)?.endOffset ?? 0);
    const last = answersUntil(film, atUs, { op: "send" }, atUs - 200_000).findLast(
      ({ board }) => board === roles.leader,
    );
    const facts = {
      "a follower is ahead of its leader": Math.max(...ends) > end,
      "an in-sync replica is below the high watermark": Math.min(...ends) < (highWatermark ?? 0),
      "an acknowledged record is missing": (last?.result ?? -1) >= (isAcksAll ? (highWatermark ?? 0) : end),
      "a group has read above the high watermark": (commit?.offset ?? 0) > (highWatermark ?? 0),
    };
    for (const [text, isSo] of Object.entries(facts)) if (isSo) found.push(`${atUs} µs: ${text}`);
  }
  return found;
}

const names = inject("isThorough") ? ["log-acks-one", "log-acks-all"] : ["log-acks-one"];

test.each(names)("in %s, the panel shows one moment, also of a stored run", (name) => {
  const film = filmedBuiltIn(name, 10);
  const events = (film.serviceEvents["event-log"] ?? []) as EventLogEvent[];
  const stored = thinned(events);
  expect(stored.length).toBeLessThan(events.length / 2);
  expect(contradictionsIn(film, events, name === "log-acks-all")).toEqual([]);
  expect(contradictionsIn(film, stored, name === "log-acks-all")).toEqual([]);
});
