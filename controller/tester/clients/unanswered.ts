/** Pairs the clients' requests with their answers, however late those come, and finds the requests that hang. */

import type { Body } from "../../../device/node/message.ts";
import type { Flight, NodeEvent } from "../../../sim/nodes/nodes.ts";
import { isReadinessRequest } from "../../check/workloads/http-calls.ts";
import type { NodeFault } from "../plan/faults/kinds.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import { isClient } from "./clients.ts";
import { begunResponseType } from "./http/open-response.ts";

/** What a run has recorded, so far or in the end. */
export type Records = { readonly events: readonly NodeEvent[]; readonly faults: readonly NodeFault[] };

/** A client's request. `hasBegun`: whether a response without a length has begun, which may be a stream. */
export type Exchange = { readonly request: Flight; answer: Flight | null; hasBegun: boolean };

/** Includes the final reads that were repeated, which the calls omit. */
export function exchangesOf(events: Records["events"]): readonly Exchange[] {
  const flights = events.filter((event) => event.kind === "message");
  const exchanges = new Map<string, Exchange>();
  for (const request of flights) {
    if (isClient(request.by) && !isReadinessRequest(request.message.body))
      exchanges.set(`${request.by} ${request.message.body.msg_id}`, { request, answer: null, hasBegun: false });
  }
  for (const flight of flights) {
    const { dest, body } = flight.message;
    const exchange = exchanges.get(`${dest} ${body.in_reply_to}`);
    if (exchange !== undefined) exchange.answer ??= flight;
    const begun = body.type === begunResponseType && exchanges.get(`${dest} ${body["request"]}`);
    if (begun) begun.hasBegun = true;
  }
  return [...exchanges.values()];
}

/** Whether a run demands an answer to each request that a node has received, unless that node has died. */
export function demandsAnswers({ faults }: Pick<Records, "faults">, { demands }: Workload): boolean {
  return demands !== undefined && (demands.mustAnswer || faults.length === 0);
}

/** The requests without an answer whose node has stayed up, except those that may wait. */
export function findHanging(events: Records["events"], { mayWait }: Workload): readonly Exchange[] {
  // After the last request, the bench ends all processes.
  const lastUs = events.findLast((event) => event.kind === "message" && isClient(event.by))?.atUs ?? 0;
  const changedUs = new Map<string, number>();
  for (const event of events) {
    if (event.kind === "starts" || (event.kind === "dies" && event.atUs < lastUs))
      changedUs.set(event.node, event.atUs);
  }
  return exchangesOf(events).filter(
    ({ request, answer }) =>
      answer === null &&
      (request.arrivedUs ?? 0) > (changedUs.get(request.message.dest) ?? 0) &&
      mayWait?.(bodyOf(request)) === false,
  );
}

/** The request without its id. */
export function bodyOf({ message }: Flight): Body {
  const { msg_id: _, ...body } = message.body;
  return body;
}
