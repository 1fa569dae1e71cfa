/** What a node was working on when its program failed. */

import type { Body } from "../../../device/node/message.ts";
import type { Flight } from "../../../sim/nodes/nodes.ts";
import { count, listed, seconds } from "../../base/words.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { isHttpRequest, isHttpResponse } from "../../check/workloads/http-calls.ts";
import { bodyText } from "../clients/body-text.ts";
import type { RecordedRun } from "../run/result.ts";

/** The inputs of a process that has failed. */
export type LastInputs = {
  readonly node: string;
  readonly atUs: number;
  /** The clients' requests that it had received and not answered, the oldest first. */
  readonly requests: readonly Call[];
  /** The last message that it received, unless that is one of these requests. */
  readonly lastMessage: Flight | null;
};

const requestsMax = 3;
const textLengthMax = 100;

/** `null` unless the program of one node has ended the run. */
export function lastInputsOf({ failure, events, calls }: RecordedRun): LastInputs | null {
  const node = failure?.node;
  if (node === undefined) return null;
  const start = events.findLastIndex((event) => event.kind === "starts" && event.node === node);
  const startUs = events[start]?.atUs ?? 0;
  // The other nodes may go on for a moment.
  const failed = events.slice(start + 1).find((event) => event.kind === "fails" && event.node === node);
  const atUs = (failed ?? events.at(-1))?.atUs ?? 0;
  const flights = events.filter((event) => event.kind === "message");
  const received = flights
    .filter((flight) => flight.message.dest === node && arrivalOf(flight) >= startUs && arrivalOf(flight) <= atUs)
    .sort((one, other) => arrivalOf(one) - arrivalOf(other));
  const undecided = new Map(calls.filter(isUndecided).map((call) => [`${call.client} ${call.invokedAtUs}`, call]));
  // An answer that is late, or still on its way, is not in the history.
  const answers = new Map(
    flights.flatMap(({ by, message: { dest, body } }) => (by === node ? [[`${dest} ${body.in_reply_to}`, body]] : [])),
  );
  const openCallOf = ({ by, atUs: sentUs, message: { body } }: Flight): Call | undefined =>
    isOfProgram(answers.get(`${by} ${body.msg_id}`), body) ? undefined : undecided.get(`${by} ${sentUs}`);
  const last = received.at(-1);
  const lastMessage = last === undefined || openCallOf(last) !== undefined ? null : last;
  return { node, atUs, requests: received.flatMap((flight) => openCallOf(flight) ?? []), lastMessage };
}

/** The same in sentences; empty if the node had received nothing. */
export function lastInputsText(inputs: LastInputs | null): string {
  if (inputs === null) return "";
  const { node, atUs, requests, lastMessage } = inputs;
  const quoted = (body: Body, from: string) => `“${bodyText(body, textLengthMax)}” from ${from}`;
  const shown = requests.slice(-requestsMax).map(({ request, client }) => quoted(request, client));
  const earlier = requests.length - shown.length;
  const all = listed([...(earlier > 0 ? [count(earlier, "earlier request")] : []), ...shown]);
  return [
    ...(requests.length === 0 ? [] : [`When it failed at ${seconds(atUs)}, ${node} was working on ${all}.`]),
    ...(lastMessage === null
      ? []
      : [
          `The last message that ${node} received was ${quoted(lastMessage.message.body, lastMessage.by)}, ` +
            `${seconds(atUs - arrivalOf(lastMessage))} before it failed.`,
        ]),
  ].join(" ");
}

function arrivalOf({ arrivedUs }: Flight): number {
  return arrivedUs ?? Infinity;
}

/** A refused connection has not reached the program. A broken one may have. */
function isUndecided({ request, answer, outcome }: Call): boolean {
  return answer === null || (outcome !== "fail" && !isOfProgram(answer, request));
}

/** The bench itself answers an HTTP request whose connection has failed. */
function isOfProgram(answer: Body | undefined, request: Body): boolean {
  return answer !== undefined && (isHttpResponse(answer) || !isHttpRequest(request));
}
