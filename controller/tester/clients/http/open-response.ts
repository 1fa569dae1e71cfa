/** Decides how much of a response a client reads. A stream of events may never end, and that is no error of its server. */

import { type Body, errorCodes } from "../../../../device/node/message.ts";
import type { HttpRequest, ServerSentEvent } from "../../../check/workloads/http-calls.ts";
import { patienceUsOf, type RunSettings } from "../../plan/settings.ts";
import { bytesOf } from "../../world/sockets/payload.ts";
import { limitAnswer, responseBytesMax } from "./client-limits.ts";
import { headAnswer, isCompressed, type ResponseHead, responseAnswer } from "./exchange.ts";

const eventStreamType = /^text\/event-stream\s*(?:;|$)/i;
/** The other types that exist for streams. */
const streamType =
  /^(?:application\/(?:(?:x-)?ndjson|jsonl|json-seq|stream\+json)|multipart\/x-mixed-replace)\s*(?:;|$)/i;

/** The type of the message with which a client notes that a response has begun. `request` is the id of its request. */
export const begunResponseType = "unfinished response";

/** How long after its request a response is `overdue`. That is just before the timeout, so that the call still gets the answer. */
export function overdueUsOf(settings: RunSettings): number {
  return Math.round(0.9 * patienceUsOf(settings));
}

/** A response whose head has arrived. Its bytes are strings with one character for each. */
export class OpenResponse {
  readonly #request: HttpRequest;
  readonly #head: ResponseHead;
  /** How many events the client reads; `undefined` for the whole body, as of an error. */
  readonly #wanted: number | undefined;
  #content = "";

  constructor(request: HttpRequest, head: ResponseHead) {
    this.#request = request;
    this.#head = head;
    this.#wanted = head.status < 300 ? request.readEvents : undefined;
  }

  /** Takes the next bytes of the body. Returns the answer if the client reads no further. */
  add(content: string): Body | null {
    this.#content += content;
    if (this.#content.length > responseBytesMax) return limitAnswer("body");
    if (content !== "" && isCompressed(this.#head)) return limitAnswer("compression");
    return this.#wanted !== undefined && this.#events().length >= this.#wanted
      ? this.#answerWith(this.#events())
      : null;
  }

  /** The answer if the body has ended. */
  end(): Body {
    if (this.#wanted === undefined) return responseAnswer(this.#request, this.#head, bytesOf(this.#content));
    return this.#answerWith(this.#events(true));
  }

  /**
   * What the client reports of a body that is still open. An answer ends a stream, with an unknown outcome. Any other body
   * without a length may be a stream or a handler that hangs, so the client notes it and waits on.
   */
  overdue(): { readonly answer: Body } | { readonly note: Body } | null {
    const { status, headers } = this.#head;
    const type = headers.get("content-type") ?? "";
    if (headers.has("content-length")) return null;
    const cut = (text: string) => ({ answer: { type: "error", code: errorCodes.crash, text, isOpenStream: true } });
    if (this.#wanted !== undefined)
      return cut(`the stream had ${this.#events().length} of ${this.#wanted} events in time`);
    if (status < 300 && (eventStreamType.test(type) || streamType.test(type)))
      return cut("the response is a stream that has not ended, and the request has no readEvents");
    return { note: { type: begunResponseType, text: `status ${status}, and a body that has not ended` } };
  }

  #answerWith(events: readonly unknown[]): Body {
    return headAnswer(this.#request, this.#head, events.slice(0, this.#wanted));
  }

  /** The complete server-sent events so far. In any other body, each line with content is an event. */
  #events(hasEnded = false): readonly (ServerSentEvent | string)[] {
    const lines = new TextDecoder().decode(bytesOf(this.#content)).split(/\r\n|\r|\n/);
    const complete = lines.slice(0, -1);
    if (eventStreamType.test(this.#head.headers.get("content-type") ?? "")) return serverSentEventsIn(complete);
    return (hasEnded ? lines : complete).filter((line) => line !== "");
  }
}

/** As `EventSource` does, skips comments and the events without data. */
function serverSentEventsIn(lines: readonly string[]): readonly ServerSentEvent[] {
  const events: ServerSentEvent[] = [];
  let fields: Partial<ServerSentEvent> = {};
  for (const line of lines) {
    const [, name, value = ""] = /^([^:]*):? ?(.*)$/s.exec(line) ?? [];
    const { data } = fields;
    if (name === "data") fields = { ...fields, data: data === undefined ? value : `${data}\n${value}` };
    if (name === "event" || name === "id") fields = { ...fields, [name]: value };
    if (line !== "") continue;
    if (data !== undefined) events.push({ ...fields, data });
    fields = {};
  }
  return events;
}
