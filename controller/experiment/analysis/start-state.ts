/**
 * The state of real boards when a run begins. They may have run for days, and what happened to them then is no part of this run.
 */

import { simpleConfiguration } from "../../../device/raft/index.ts";
import type { ReplicaEvent } from "../../../device/replica/host.ts";
import type { BoardStatus } from "../../../device/transport/envelope.ts";
import type { RunEvent } from "../run-result.ts";

/** An event from a board's flight recorder. */
export type FlightEvent = Extract<RunEvent, { readonly kind: "board" | "happening" }>;

/** The types of events that describe a state, in the order in which a chronicle needs them. */
const stateTypes: readonly ReplicaEvent["type"][] = ["opened", "configuration", "role", "leader", "committed"];

/**
 * Returns the events that describe the state at the start, with the time 0.
 *
 * @param past the events from before the run, those of each board in their order
 * @param statuses from shortly before the start. A busy board overwrites the records of its start and its role within an hour.
 */
export function startState(
  past: readonly FlightEvent[],
  statuses: ReadonlyMap<string, BoardStatus>,
): readonly FlightEvent[] {
  const reported = [...statuses].flatMap(([board, status]) =>
    eventsOf(status).map((event): FlightEvent => ({ atUs: 0, kind: "board", board, event })),
  );
  const boards = new Map<string, Map<string, FlightEvent>>();
  // The members are those of the leader's status: another board may have missed their last change.
  const recorded = past.filter((each) => each.kind !== "board" || each.event.type !== "configuration");
  for (const event of [...reported, ...recorded]) {
    const latest = boards.get(event.board) ?? new Map<string, FlightEvent>();
    boards.set(event.board, latest);
    update(latest, { ...event, atUs: 0 });
  }
  return [...boards.values()]
    .flatMap((latest) => [...latest.values()])
    .toSorted((one, other) => rank(one) - rank(other));
}

/** @param latest a board's latest event about each subject */
function update(latest: Map<string, FlightEvent>, flight: FlightEvent): void {
  if (flight.kind === "happening") {
    const { happening } = flight;
    if (happening.kind === "underVoltage") return;
    if (happening.kind === "process") latest.set("process", flight);
    else if (happening.kind === "connection") latest.set(`broker ${happening.broker}`, flight);
    // An interface without a link is not a cable that was pulled in this run.
    else if (happening.up) latest.set(`interface ${happening.interface}`, flight);
    else latest.delete(`interface ${happening.interface}`);
    return;
  }
  const { event } = flight;
  if (event.type === "opened" || event.type === "stopped") {
    for (const type of ["opened", "role", "leader"]) latest.delete(type);
  }
  if (stateTypes.includes(event.type)) latest.set(event.type, flight);
}

function eventsOf(status: BoardStatus): readonly ReplicaEvent[] {
  const { member, role, term, leader, lastIndex, commitIndex, voters, learners, pinned } = status;
  if (role === "opening" || role === "stopped") return [];
  const opened = { type: "opened", member, lastIndex, tornTail: null } as const;
  if (role === "joining") return [opened];
  const configuration = simpleConfiguration(voters, learners, pinned);
  return [
    opened,
    ...(role === "leader" ? [{ type: "configuration", index: commitIndex, configuration } as const] : []),
    { type: "role", role, term, reason: "its role before the run" },
    { type: "leader", leader, term },
    { type: "committed", index: commitIndex },
  ];
}

function rank(flight: FlightEvent): number {
  return flight.kind === "board" ? stateTypes.indexOf(flight.event.type) : -1;
}
