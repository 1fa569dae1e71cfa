/** Finds the requests that never reached a program. They certainly had no effect. */

import type { Flight } from "../../../sim/nodes/nodes.ts";
import type { Call } from "../../check/workloads/calls.ts";
import type { RecordedRun } from "../run/result.ts";

/**
 * The result in which these calls have the outcome `fail`. A client cannot decide that when it gives up, since a request
 * that waits for a starting or paused node may still be delivered.
 */
export function withUndeliveredFailed(result: RecordedRun): RecordedRun {
  const { calls, faults } = result;
  // A liar takes its false numbers from all requests, delivered or not.
  if (calls.every(({ answer }) => answer !== null) || faults.some(({ kind }) => kind === "lie")) return result;
  const undelivered = new Set(undeliveredMessages(result).map(({ by, atUs }) => `${by} ${atUs}`));
  const settled = (call: Call): Call =>
    call.answer === null && undelivered.has(`${call.client} ${call.invokedAtUs}`) ? { ...call, outcome: "fail" } : call;
  return { ...result, calls: calls.map(settled) };
}

/** Boards only infer the other losses, and their pauses have no exact times. */
function undeliveredMessages({ events, isVirtualTime }: RecordedRun): readonly Flight[] {
  const flights = events.filter((event) => event.kind === "message");
  if (isVirtualTime !== true) return flights.filter(({ lost }) => lost === "dead receiver");
  const fatal = fatalPauses(events);
  return flights.filter(
    ({ arrivedUs, message: { dest } }) =>
      arrivedUs === null ||
      fatal.some(({ node, fromUs, toUs }) => node === dest && fromUs < arrivedUs && arrivedUs < toUs),
  );
}

type Pause = { readonly node: string; readonly fromUs: number; readonly toUs: number };

/** The pauses that ended with the node's death, so that it never read what arrived in them. */
function fatalPauses(events: RecordedRun["events"]): readonly Pause[] {
  const pausedUs = new Map<string, number>();
  const pauses: Pause[] = [];
  for (const event of events) {
    if (event.kind === "pauses") pausedUs.set(event.node, event.atUs);
    if (event.kind !== "resumes" && event.kind !== "dies") continue;
    const fromUs = pausedUs.get(event.node);
    if (event.kind === "dies" && fromUs !== undefined) pauses.push({ node: event.node, fromUs, toUs: event.atUs });
    pausedUs.delete(event.node);
  }
  return pauses;
}
