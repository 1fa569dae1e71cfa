/** What the records of real boards show about a run. */

import type { Violation } from "../../../sim/checks/violation.ts";
import type { Death } from "../../base/bench.ts";
import type { RunEvent } from "../run-result.ts";

/** The first board that stopped because an invariant was broken. */
export function violationIn(events: readonly RunEvent[]): Violation | null {
  for (const event of events) {
    if (event.kind !== "board" || event.event.type !== "stopped" || event.event.invariant === null) continue;
    const { invariant, reason } = event.event;
    return { invariant, board: event.board, atUs: event.atUs, detail: reason };
  }
  return null;
}

/** Whether a board reported before it died that it had to stop, for example because its disk is full. */
export function isAnnounced({ name, atUs }: Death, events: readonly RunEvent[]): boolean {
  return events.some(
    (event) =>
      event.kind === "board" &&
      event.board === name &&
      event.event.type === "stopped" &&
      Math.abs(event.atUs - atUs) < announcedWithinUs,
  );
}

const announcedWithinUs = 5_000_000;

/** The number of terms with a leader. Of the terms before the run, whose events all have time 0, only the last counts. */
export function countElections(events: readonly RunEvent[]): number {
  const terms = new Set<number>();
  let before = 0;
  for (const event of events) {
    if (event.kind !== "board" || event.event.type !== "role" || event.event.role !== "leader") continue;
    if (event.atUs > 0) terms.add(event.event.term);
    else before = Math.max(before, event.event.term);
  }
  if (before > 0) terms.add(before);
  return terms.size;
}
