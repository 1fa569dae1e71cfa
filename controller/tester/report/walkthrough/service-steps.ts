/** The steps of the commands to backing services. */

import { printable } from "../../../../device/printable.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import { shortened } from "../../../base/words.ts";
import { backingPartText } from "../../clients/body-text.ts";
import { spanOf } from "../../verdict/answers.ts";
import type { ServiceExchange, ShownFlight } from "../story/service-exchanges.ts";
import { serviceTrafficOf } from "../story/service-traffic.ts";
import { labelLengthMax } from "./call-steps.ts";
import type { Choice } from "./choice.ts";
import type { Focus } from "./focus.ts";
import { commandId } from "./ids.ts";
import { stepOf } from "./message-steps.ts";
import type { Step, StoredRecords } from "./model.ts";

export function serviceSteps({ events, calls: history }: StoredRecords, focus: Focus, choice: Choice): readonly Step[] {
  const flights = events.filter((event): event is Flight => event.kind === "message");
  const endUs = focus.kind === "answer" ? spanOf(focus.wrong).toUs : focus.endUs;
  const chosen = serviceTrafficOf(flights, { ...choice, history, endUs }, choice.isBrief ? "brief" : "detailed");
  const named = [...choice.causes.commands, ...choice.causes.reads];
  const exchanges = [...new Map([...named, ...chosen].map((each) => [commandId(each), each])).values()];
  return exchanges.flatMap((exchange, number) =>
    exchange.flights.map((flight) => ({ ...serviceStepOf(flight, exchange), exchange: `command ${number}` })),
  );
}

function serviceStepOf(flight: ShownFlight, { node, message }: ServiceExchange): Step {
  const step: Step = { ...stepOf(flight), isOfService: true };
  const wordsOf = (text?: string) => ({
    text: printable(text ?? ""),
    label: shortened(backingPartText(text), labelLengthMax),
  });
  const [command, reply] = [wordsOf(message.command), wordsOf(message.reply)];
  if (flight.isJoined === true) return { ...step, ...command, kind: "message", from: node, to: flight.by, reply };
  if (flight.by === node) return { ...step, ...command };
  const executed =
    flight.lost === null || message.command === undefined ? [] : [`${flight.by} has executed the command`];
  return { ...step, kind: "reply", label: reply.label, remarks: [...step.remarks, ...executed] };
}
