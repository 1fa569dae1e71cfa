/** The wording of events in releases that did not record the votes of a new leader. */

import type { RunEvent } from "../experiment/run-result.ts";

const formerReasons: Readonly<Record<string, string>> = {
  "it won the pre-vote": "a majority would vote for it",
  "too many voters refused": "a majority refused its vote",
};

/** The event as those releases stored it, so that a repetition of their runs can be compared line by line. */
export function inFormerWording(recorded: RunEvent): RunEvent {
  if (recorded.kind !== "board" || recorded.event.type !== "role") return recorded;
  const { votes, ...event } = recorded.event;
  const reason = votes === undefined ? (formerReasons[event.reason] ?? event.reason) : "a majority voted for it";
  return { ...recorded, event: { ...event, reason } };
}
