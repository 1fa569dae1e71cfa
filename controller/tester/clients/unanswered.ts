/**
 * Finds requests that a node received and never answered. If no fault can be the reason, the request hangs.
 *
 * A fault can act from afar: a request may wait for a message that was lost long ago, or for a lock that a crashed peer
 * holds. So any fault excuses a node that works with others. A node on its own is excused only while a fault is active or
 * still to come, and behind an earlier request that is excused. `suspectOf` finds where a run with fewer faults would decide.
 *
 * With `mustAnswer`, a model file accepts none of these excuses from a node that has stayed up.
 */

import type { Body } from "../../../device/node/message.ts";
import type { Flight, NodeEvent } from "../../../sim/nodes/nodes.ts";
import { quantilesOf } from "../../base/quantiles.ts";
import { isReadinessRequest } from "../../check/workloads/http-calls.ts";
import type { NodeFault } from "../plan/faults/kinds.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import { isClient } from "./clients.ts";
import { begunResponseType } from "./http/open-response.ts";

/** What a run has recorded, so far or in the end. */
export type Records = {
  readonly nodes: readonly string[];
  readonly events: readonly NodeEvent[];
  readonly faults: readonly NodeFault[];
  readonly isVirtualTime?: boolean;
  readonly hasNetwork?: boolean;
};

/** The first request that hangs. */
export type Hang = {
  readonly request: Flight;
  /** How many later requests were never answered either. */
  readonly others: number;
  /** Whether a fault may be the reason, so that only `mustAnswer` makes it a failure. */
  readonly isAfterFault: boolean;
  /** Whether its response has begun, and has no length. It may then be a stream. */
  readonly hasBegun: boolean;
  /** When the wait for its answer may end. */
  readonly untilUs: number;
};

/** How long the nodes must be silent, and at least so many timeouts of a client. Real time is too costly for more. */
const silence = { virtualUs: 60_000_000, realUs: 30_000_000, timeoutsMin: 10 } as const;

/** A wait is suspicious after so many times the median latency, and not before `usMin`. */
const suspicion = { latencies: 10, usMin: 100_000 } as const;

/** After these faults, a node on its own has all that it needs. A wrong clock or a full disk may delay it for much longer. */
const passingKinds: ReadonlySet<string> = new Set([
  ...["crash", "power-cut", "pause"],
  ...["partition", "one-way", "cut", "flap", "split", "isolate", "noise"],
]);

/** `null` if there is none, or if the workload allows unanswered requests. Final only at the time `untilUs`. */
export function findHang(records: Records, workload: Workload): Hang | null {
  if (workload.mayWait === undefined) return null;
  const exchanges = exchangesOf(records);
  const open = unansweredOf(exchanges, workload);
  const hanging = new Set(records.nodes.flatMap((node) => untouchedAt(node, open, records)));
  const untouched = open.filter((each) => hanging.has(each));
  const { mustAnswer = false, recoveryMs = 0 } = workload.demands ?? {};
  const suspects = [...untouched, ...(mustAnswer ? atRunningNodes(open, records) : [])];
  const begun = new Set(exchanges.flatMap(({ request, hasBegun }) => (hasBegun ? request : [])));
  const request = suspects.find((each) => !begun.has(each)) ?? suspects[0];
  if (request === undefined) return null;
  const timeoutUs = 1_000 * (workload.patienceMs ?? 0);
  const silenceUs = records.isVirtualTime === true ? silence.virtualUs : silence.realUs;
  // Late answers show that the nodes are not idle, but work off a backlog.
  const busyUs = exchanges.reduce(
    (latest, { request: { atUs }, answeredUs }) =>
      answeredUs !== null && answeredUs - atUs > timeoutUs ? Math.max(latest, answeredUs) : latest,
    request.arrivedUs ?? request.atUs,
  );
  const isAfterFault = !hanging.has(request);
  const healedUs = records.faults.reduce((latest, { toUs }) => Math.max(latest, toUs), busyUs);
  const untilUs = isAfterFault
    ? healedUs + 1_000 * recoveryMs
    : busyUs + Math.max(silenceUs, silence.timeoutsMin * timeoutUs);
  const others = (isAfterFault ? atRunningNodes(open, records) : open).filter(({ atUs }) => atUs > request.atUs);
  return { request, others: others.length, isAfterFault, hasBegun: begun.has(request), untilUs };
}

/** How many requests have no answer although their node has stayed up; `undefined` if the workload allows that for all. */
export function countHanging(records: Records, workload: Workload): number | undefined {
  if (workload.mayWait === undefined) return undefined;
  const silent = exchangesOf(records).filter(({ hasBegun }) => !hasBegun);
  return atRunningNodes(unansweredOf(silent, workload), records).length;
}

/** The requests whose process has lived as long as the clients worked. After that, the bench ends all processes. */
function atRunningNodes(requests: readonly Flight[], { events }: Records): readonly Flight[] {
  const lastUs = events.findLast((event) => event.kind === "message" && isClient(event.by))?.atUs ?? 0;
  const changedUs = new Map<string, number>();
  for (const event of events) {
    if (event.kind === "starts" || (event.kind === "dies" && event.atUs < lastUs))
      changedUs.set(event.node, event.atUs);
  }
  return requests.filter(({ message, arrivedUs }) => (arrivedUs ?? 0) > (changedUs.get(message.dest) ?? 0));
}

/** The first unanswered request that had waited unusually long, with no fault active, when the next fault began. */
export function suspectOf(records: Records, workload: Workload): Flight | null {
  if (workload.mayWait === undefined) return null;
  const exchanges = exchangesOf(records);
  const latencies = exchanges.flatMap(({ request, answeredUs }) =>
    answeredUs === null ? [] : answeredUs - request.atUs,
  );
  const waitUs = Math.max(suspicion.usMin, suspicion.latencies * (quantilesOf(latencies)?.median ?? 0));
  const isCalm = ({ atUs }: Flight) =>
    records.faults.every(({ fromUs, toUs }) => toUs < atUs || fromUs > atUs + waitUs);
  return unansweredOf(exchanges, workload).find(isCalm) ?? null;
}

/** Whether the node exchanges messages with another node or a service. In real time it may also use sockets for that. */
export function worksWithOthers(node: string, { nodes, events, isVirtualTime, hasNetwork }: Records): boolean {
  if (hasNetwork === true || (isVirtualTime !== true && nodes.length > 1)) return true;
  return events.some((event) => {
    if (event.kind !== "message") return false;
    const ends = [event.by, event.message.dest];
    return ends.includes(node) && ends.some((end) => end !== node && !isClient(end));
  });
}

/** The unanswered requests to a node that no fault explains. */
function untouchedAt(node: string, open: readonly Flight[], records: Records): readonly Flight[] {
  const own = open.filter(({ message }) => message.dest === node);
  if (own.length === 0 || isUndisturbed(records)) return own;
  const { events, faults } = records;
  if (worksWithOthers(node, records) || faults.some(({ kind }) => !passingKinds.has(kind))) return [];
  const bootUs = events.findLast((event) => event.kind === "starts" && event.node === node)?.atUs ?? 0;
  const ofThisBoot = own.filter(({ arrivedUs }) => (arrivedUs ?? 0) >= bootUs);
  // The later ones may be queued behind the first.
  const firstUs = ofThisBoot[0]?.atUs ?? 0;
  return faults.every(({ toUs }) => toUs < firstUs) ? ofThisBoot : [];
}

/** Boards can also restart or lose a message without a fault of the run. Their programs end one after the other. */
function isUndisturbed({ nodes, events, faults }: Records): boolean {
  const starts = events.filter(({ kind }) => kind === "starts").length;
  const hasLost = events.some((event) => event.kind === "message" && (event.lost === "cut" || event.lost === "noise"));
  return faults.length === 0 && starts <= nodes.length && !hasLost;
}

/** A client's request, and when a node sent its answer. That may be long after the client has given up. */
type Exchange = { readonly request: Flight; answeredUs: number | null; hasBegun: boolean };

/** Includes the final requests that were repeated, which the calls omit. */
function exchangesOf({ events }: Records): readonly Exchange[] {
  const flights = events.filter((event) => event.kind === "message");
  const exchanges = new Map<string, Exchange>();
  for (const request of flights) {
    if (isClient(request.by) && !isReadinessRequest(request.message.body))
      exchanges.set(`${request.by} ${request.message.body.msg_id}`, { request, answeredUs: null, hasBegun: false });
  }
  for (const { message, atUs } of flights) {
    const exchange = exchanges.get(`${message.dest} ${message.body.in_reply_to}`);
    if (exchange !== undefined) exchange.answeredUs ??= atUs;
    const begun =
      message.body.type === begunResponseType && exchanges.get(`${message.dest} ${message.body["request"]}`);
    if (begun) begun.hasBegun = true;
  }
  return [...exchanges.values()];
}

function unansweredOf(exchanges: readonly Exchange[], { mayWait }: Workload): readonly Flight[] {
  return exchanges
    .filter(({ request, answeredUs }) => answeredUs === null && request.arrivedUs !== null)
    .map(({ request }) => request)
    .filter((request) => mayWait?.(bodyOf(request)) === false);
}

/** The request without its id. */
export function bodyOf({ message }: Flight): Body {
  const { msg_id: _, ...body } = message.body;
  return body;
}
