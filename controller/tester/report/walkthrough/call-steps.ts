/** The steps of the clients' calls: each request, and how it ended. */

import { stringifyExact } from "../../../../device/node/exact-json.ts";
import type { Body } from "../../../../device/node/message.ts";
import { printable } from "../../../../device/printable.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import { seconds, shortened } from "../../../base/words.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import { isHttpRequest, isHttpResponse } from "../../../check/workloads/http-calls.ts";
import { bodyText, responseText } from "../../clients/body-text.ts";
import { lossReasons } from "../story/flight-text.ts";
import type { Focus } from "./focus.ts";
import type { Step, StoredRecords } from "./model.ts";

/** The most characters of a message in a step. */
export const textLengthMax = 2_000;
/** The most characters of a label in the diagram. */
export const labelLengthMax = 20;

const outcomeRemarks = { ok: [], fail: ["had no effect"], info: ["may have taken effect"] } as const;

export function callSteps({ events }: StoredRecords, focus: Focus, calls: readonly Call[]): readonly Step[] {
  const flights = events.filter((event) => event.kind === "message");
  const lastTo = new Map(flights.map((flight) => [flight.message.dest, flight]));
  const losses = new Map(flights.flatMap(({ by, atUs, lost }) => (lost === null ? [] : [[`${by} ${atUs}`, lost]])));
  return calls.flatMap((call, number) => {
    const role = focus.calls.includes(call) ? ({ role: "cause" } as const) : {};
    const isWrong = focus.kind !== "hang" && focus.wrong.includes(call);
    const lost = losses.get(`${call.client} ${call.invokedAtUs}`);
    const steps = [
      { ...requestStep(call), ...role, ...(lost && { loss: lossReasons[lost] }) },
      ...endingSteps(call, modelRemarks(call, focus)).map((step): Step => {
        return { ...step, ...role, ...(isWrong && { role: "wrong" }) };
      }),
      ...lateSteps(call, lastTo.get(call.client)),
    ];
    return steps.map((step) => ({ ...step, exchange: `call ${number}` }));
  });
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

function requestStep({ client, node, request, invokedAtUs, isFinal }: Call): Step {
  const headers = isHttpRequest(request) ? request.headers : undefined;
  const remarks = [
    ...(headers === undefined ? [] : [`headers ${stringifyExact(headers)}`]),
    ...(isFinal ? ["a final check"] : []),
  ];
  const text = bodyText(request, textLengthMax);
  return { atUs: invokedAtUs, kind: "request", from: client, to: node, text, label: labelOf(request), remarks };
}

function endingSteps(call: Call, ofModel: readonly string[]): readonly Step[] {
  const { client, node, answer, outcome, invokedAtUs, completedAtUs, gaveUpAtUs } = call;
  const remarks = [...(isRead(call) ? [] : outcomeRemarks[outcome]), ...ofModel];
  if (answer !== null && completedAtUs !== null) {
    const text = answerText(call.request, answer);
    return [
      {
        atUs: completedAtUs,
        kind: "response",
        from: node,
        to: client,
        text,
        label: shortened(text, labelLengthMax),
        remarks,
      },
    ];
  }
  if (gaveUpAtUs === undefined) return [];
  const text = `${client} gives up after ${seconds(gaveUpAtUs - invokedAtUs)} without an answer.`;
  return [{ atUs: gaveUpAtUs, kind: "timeout", from: client, text, label: "timeout", remarks }];
}

/** After an unknown outcome, a client continues under a new name, so a later message to it answers this call. */
function lateSteps(call: Call, last: Flight | undefined): readonly Step[] {
  const { client, node, gaveUpAtUs = Number.POSITIVE_INFINITY, isFinal, outcome } = call;
  if (last === undefined || last.atUs < gaveUpAtUs || isFinal || outcome !== "info") return [];
  const text = answerText(call.request, last.message.body);
  return [
    {
      atUs: last.atUs,
      kind: "response",
      from: node,
      to: client,
      text,
      label: shortened(text, labelLengthMax),
      remarks: ["too late"],
    },
  ];
}

/** The model's state after a call that may have changed it. */
function modelRemarks(call: Call, { promise, calls }: Focus): readonly string[] {
  const change = promise?.deadEnd?.changes?.[calls.indexOf(call)];
  return change == null || isRead(call) || call.isFinal ? [] : [`then the model has ${change}`];
}

function isRead({ request }: Call): boolean {
  return request["method"] === "GET";
}
