/** The events of runs in format 1, which may lack two fields and the tree. */

import type { RoleCause } from "../../device/raft/effects.ts";
import type { Experiment } from "../experiment/model.ts";
import type { RunEvent } from "../experiment/run-result.ts";

/** The reasons from which format 1 derived the cause of a new role. */
const causes: readonly (readonly [reason: RegExp, cause: RoleCause])[] = [
  [/^it has not heard from a majority/, "noMajority"],
  [/^the leader hands over/, "transfer"],
];

/** Adds what the events of a run in format 1 lack. Returns other events as they are. */
export function completeEvents(stored: readonly RunEvent[], { workload }: Experiment): readonly RunEvent[] {
  const events = stored.map(completeEvent);
  const lacksTree = workload.application !== undefined && !events.some(({ kind }) => kind.startsWith("tree"));
  return lacksTree ? [{ atUs: 0, kind: "treeLost", index: 0 }, ...events] : events;
}

function completeEvent(stored: RunEvent): RunEvent {
  if (stored.kind !== "board") return stored;
  const { event } = stored;
  if (event.type === "configuration") {
    const { pinned = [] } = event.configuration;
    return { ...stored, event: { ...event, configuration: { ...event.configuration, pinned } } };
  }
  if (event.type !== "role" || event.cause !== undefined) return stored;
  const cause = causes.find(([reason]) => reason.test(event.reason))?.[1];
  return cause === undefined ? stored : { ...stored, event: { ...event, cause } };
}
