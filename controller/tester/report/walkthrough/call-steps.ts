/** The steps of the clients' calls: each request, and how it ended. */

import { stringifyExact } from "../../../../device/node/exact-json.ts";
import type { Body } from "../../../../device/node/message.ts";
import { printable } from "../../../../device/printable.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import { seconds, shortened } from "../../../base/words.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import { isHttpRequest, isHttpResponse } from "../../../check/workloads/http-calls.ts";
import { bodyText, responseText } from "../../clients/body-text.ts";
import type { NodeFault } from "../../plan/faults/kinds.ts";
import { lossReasons } from "../story/flight-text.ts";
import type { Focus } from "./focus.ts";
import { callId } from "./ids.ts";
import type { Step, StoredRecords } from "./model.ts";

/** The most characters of a message in a step. */
export const textLengthMax = 2_000;
/** The most characters of a label in the diagram. */
export const labelLengthMax = 20;

const stoppingKinds: readonly string[] = ["crash", "power-cut", "pause"];
const outcomeRemarks = { ok: [], fail: ["had no effect"], info: ["may have taken effect"] } as const;

export function callSteps({ events, faults }: StoredRecords, focus: Focus, calls: readonly Call[]): readonly Step[] {
  const flights = events.filter((event) => event.kind === "message");
  const lastTo = new Map(flights.map((flight) => [flight.message.dest, flight]));
  const losses = new Map(flights.flatMap(({ by, atUs, lost }) => (lost === null ? [] : [[`${by} ${atUs}`, lost]])));
  return calls.flatMap((call) => {
    const role = focus.kind !== "hang" && focus.wrong.includes(call) && ({ role: "wrong" } as const);
    const lost = losses.get(`${call.client} ${call.invokedAtUs}`);
    const steps = [
      { ...requestStep(call), ...(lost && { loss: lossReasons[lost] }) },
      ...endingSteps(call, modelRemarks(call, focus)).map((step): Step => ({ ...step, ...role })),
      ...lateSteps(call, lastTo.get(call.client)),
    ];
    return steps.map((step) => ({ ...beforeStop(step, call, faults), exchange: callId(call) }));
  });
}

/** Only the arrival of an answer is recorded. If its node stands still by then, it has sent the answer before. */
function beforeStop(step: Step, { node, invokedAtUs }: Call, faults: readonly NodeFault[]): Step {
  const stop = faults.find(
    ({ kind, targets = [], fromUs, toUs }) =>
      stoppingKinds.includes(kind) &&
      targets.includes(node) &&
      invokedAtUs <= fromUs &&
      fromUs < step.atUs &&
      step.atUs < toUs,
  );
  return step.kind === "response" && stop !== undefined ? { ...step, atUs: stop.fromUs, arrivedUs: step.atUs } : step;
}

/** An answer without the request that it repeats: `200 {"id":1}`. */
export function answerText(request: Body, answer: Body): string {
  if (isHttpResponse(answer)) return shortened(printable(responseText(answer)), textLengthMax);
  return isHttpRequest(request) ? String(answer["text"]) : bodyText(answer, textLengthMax);
}

/** A message in a few words: `PUT /links/7`, `204`, or its type. */
export function labelOf(body: Body): string {
  if (isHttpResponse(body)) return String(body.status);
  if (!isHttpRequest(body)) return shortened(body.type ?? "", labelLengthMax);
  // Paths differ in their ends.
  const { method, path } = body;
  return `${method} ${path.length > labelLengthMax ? `…${path.slice(-labelLengthMax)}` : path}`;
}

function requestStep(call: Call): Step {
  const { client, node, request, invokedAtUs: atUs, isFinal } = call;
  const headers = isHttpRequest(request) ? request.headers : undefined;
  const remarks = [
    ...(headers === undefined ? [] : [`headers ${stringifyExact(headers)}`]),
    ...(isFinal ? ["a final check"] : []),
  ];
  const text = bodyText(request, textLengthMax);
  return { id: callId(call), atUs, kind: "request", from: client, to: node, text, label: labelOf(request), remarks };
}

function endingSteps(call: Call, ofModel: readonly string[]): readonly Step[] {
  const { client, answer, outcome, invokedAtUs, completedAtUs, gaveUpAtUs } = call;
  const id = callId(call, "ending");
  const remarks = [...(call.request["method"] === "GET" ? [] : outcomeRemarks[outcome]), ...ofModel];
  if (answer !== null && completedAtUs !== null)
    return [{ id, atUs: completedAtUs, ...answerParts(call, answer), remarks }];
  if (gaveUpAtUs === undefined) return [];
  const text = `${client} gives up after ${seconds(gaveUpAtUs - invokedAtUs)} without an answer.`;
  return [{ id, atUs: gaveUpAtUs, kind: "timeout", from: client, text, label: "timeout", remarks }];
}

/** After an unknown outcome, a client continues under a new name, so a later message to it answers this call. */
function lateSteps(call: Call, last: Flight | undefined): readonly Step[] {
  const { gaveUpAtUs = Number.POSITIVE_INFINITY, isFinal, outcome } = call;
  if (last === undefined || last.atUs < gaveUpAtUs || isFinal || outcome !== "info") return [];
  return [
    { id: callId(call, "late"), atUs: last.atUs, ...answerParts(call, last.message.body), remarks: ["too late"] },
  ];
}

/** An error of the connection is no message of the node, which may be dead. */
function answerParts({ client, node, request }: Call, answer: Body): Omit<Step, "id" | "atUs" | "remarks"> {
  const text = answerText(request, answer);
  const label = shortened(text, labelLengthMax);
  if (!isHttpRequest(request) || isHttpResponse(answer))
    return { kind: "response", from: node, to: client, text, label };
  return { kind: "timeout", from: client, text: `${client} gets no answer from ${node}: ${text}`, label };
}

/** The model's state after a call that may have changed it. */
function modelRemarks(call: Call, { promise, calls }: Focus): readonly string[] {
  const change = promise?.deadEnd?.changes?.[calls.indexOf(call)];
  return change == null || isRead(call) ? [] : [`then the model has ${change}`];
}

/** Whether a call is known to change nothing. */
export function isRead({ request, isFinal }: Call): boolean {
  return isFinal || request["method"] === "GET";
}
