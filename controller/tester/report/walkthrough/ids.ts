/** The ids of steps, by which a sentence names a step whose number depends on the steps that are shown. */

import type { Flight } from "../../../../sim/nodes/nodes.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import type { NodeFault } from "../../plan/faults/kinds.ts";
import type { ServiceExchange } from "../story/service-exchanges.ts";
import type { Sentence, StepId } from "./model.ts";

export function callId({ client, invokedAtUs }: Call, part: "request" | "ending" | "late" = "request"): StepId {
  return `${part} ${client} ${invokedAtUs}`;
}

export function faultId({ kind, fromUs, targets = [] }: NodeFault, part: "fault" | "heal" = "fault"): StepId {
  return `${part} ${kind} ${fromUs} ${targets}`;
}

export function flightId({ atUs, by, message: { dest, body } }: Flight): StepId {
  return `message ${atUs} ${by} ${dest} ${body.in_reply_to ?? body.msg_id ?? body["path"] ?? body.type}`;
}

/** Of a command that TCP has repeated, the attempt that arrived. */
export function commandId({ flights }: ServiceExchange): StepId {
  const flight = flights.find(({ lost }) => lost === null) ?? flights[0];
  return flight === undefined ? "command" : flightId(flight);
}

/** A tag for a sentence in which each `{ step }` stands for the number of that step. */
export function sentence(texts: TemplateStringsArray, ...values: Sentence): Sentence {
  return texts.flatMap((text, at) => [text, ...values.slice(at, at + 1)]);
}
