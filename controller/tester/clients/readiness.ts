/** Waits until a server that listens is also ready, by the `readinessRequest` of a model file. These requests enter no history. */

import type { Body } from "../../../device/node/message.ts";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import { isHttpResponse, isReadinessRequest } from "../../check/workloads/http-calls.ts";

/** What the wait for one start of a node uses. */
export type ReadinessParts = {
  /** Sends the request. The answer is `null` after a timeout. */
  ask(then: (answer: Body | null) => void): void;
  after(delayUs: number, action: () => void): void;
  /** Whether the process of that start still runs. */
  isCurrent(): boolean;
};

/** The pauses between the requests grow, since a partition may keep a node unready for minutes. */
const pause = { usMin: 20_000, usMax: 500_000, factor: 1.5 } as const;

/** Repeats the request until it succeeds, or the process ends. */
export function awaitReadiness(parts: ReadinessParts, onReady: () => void, pauseUs: number = pause.usMin): void {
  if (!parts.isCurrent()) return;
  const nextUs = Math.min(pause.usMax, Math.round(pause.factor * pauseUs));
  parts.ask((answer) => {
    if (answer !== null && showsReadiness(answer) && parts.isCurrent()) onReady();
    else parts.after(pauseUs, () => awaitReadiness(parts, onReady, nextUs));
  });
}

/** A node that has listened since `sinceUs`, but has not become ready. `reason` is a whole sentence. */
export type Unready = { readonly node: string; readonly sinceUs: number; readonly reason: string };

/** The first of these nodes that has not become ready since its last start, according to a run's events. */
export function findUnready(nodes: readonly string[], events: readonly NodeEvent[]): Unready | undefined {
  return nodes.flatMap((node) => unreadyOf(node, events) ?? [])[0];
}

function unreadyOf(node: string, events: readonly NodeEvent[]): Unready | null {
  const start = events.findLastIndex((event) => event.kind === "starts" && event.node === node);
  const flights = events.slice(start + 1).filter((event) => event.kind === "message");
  const requests = flights.filter(({ message }) => message.dest === node && isReadinessRequest(message.body));
  const clients = new Set(requests.map(({ by }) => by));
  const answers = flights.filter(({ message }) => clients.has(message.dest)).map(({ message }) => message);
  const [first, last, answer] = [requests[0], requests.at(-1)?.message, answers.at(-1)];
  if (first === undefined || last === undefined) return null;
  const isOfLast = answer?.dest === last.src && answer.body.in_reply_to === last.body.msg_id;
  if (isOfLast && showsReadiness(answer.body)) return null;
  const reason =
    `${node} listens, but has not become ready: the readinessRequest ${last.body["method"]} ${last.body["path"]} needs a ` +
    `status from 200 to 299, and last got ${failureText(answer?.body)}.`;
  return { node, sinceUs: first.atUs, reason };
}

/** A success that has not ended the wait was too late. */
function failureText(answer: Body | undefined): string {
  if (answer === undefined || showsReadiness(answer)) return "no answer within timeoutMs";
  return isHttpResponse(answer) ? `the status ${answer.status}` : `"${answer["text"]}"`;
}

function showsReadiness(answer: Body): boolean {
  return isHttpResponse(answer) && answer.status >= 200 && answer.status < 300;
}
