/** Reads a connection between two nodes as HTTP and WebSocket messages, and anything else as raw data. */

import type { Body } from "../../../../device/node/message.ts";
import { type HttpRequest, httpTypeOf } from "../../../check/workloads/http-calls.ts";
import { type HttpPart, HttpReader } from "./http-reader.ts";
import { payloadFields } from "./payload.ts";
import { FrameReader } from "./websocket-frames.ts";

/** What one end has sent so far. */
type Direction = {
  /** The type of a message in an unknown protocol. */
  readonly rawType: string;
  readonly http: HttpReader;
  readonly frames: FrameReader;
  describe(part: HttpPart): Body;
};

/** The `ConnectionReader` of one connection. */
export class HttpConversation {
  readonly #fromClient: Direction;
  readonly #fromServer: Direction;
  /** The requests whose responses are not complete, in order. */
  readonly #open: HttpRequest[] = [];
  #isWebSocket = false;

  constructor(port: number) {
    this.#fromClient = {
      rawType: `TCP to port ${port}`,
      http: new HttpReader("requests"),
      frames: new FrameReader(),
      describe: (part) => this.#describeRequest(part),
    };
    this.#fromServer = {
      rawType: `TCP from port ${port}`,
      http: new HttpReader("responses", () => this.#open[0]?.method),
      frames: new FrameReader(),
      describe: (part) => this.#describeResponse(part),
    };
  }

  readClient(data: string): readonly Body[] {
    return this.#read(this.#fromClient, data);
  }

  readServer(data: string): readonly Body[] {
    return this.#read(this.#fromServer, data);
  }

  #read({ rawType, http, frames, describe }: Direction, data: string): readonly Body[] {
    const bodies: Body[] = [];
    const rest = http.read(data, (part) => bodies.push(describe(part)));
    if (this.#isWebSocket) {
      for (const { name, payload } of frames.read(rest))
        bodies.push({ type: `WebSocket ${name}`, ...payloadFields(payload, "data") });
    } else if (rest !== "") bodies.push({ type: rawType, ...payloadFields(rest, "data") });
    return bodies;
  }

  #describeRequest({ head: { method, target: path }, isFirst, content }: HttpPart): Body {
    if (!isFirst) return { type: `${method} ${path}, continued`, ...payloadFields(content, "body") };
    this.#open.push({ method, path });
    return { type: httpTypeOf({ method, path }), method, path, ...payloadFields(content, "body") };
  }

  #describeResponse({ head: { status, headers }, isFirst, isLast, content }: HttpPart): Body {
    const { method = "", path = "" } = this.#open[0] ?? {};
    this.#isWebSocket ||= status === 101 && headers.get("upgrade")?.toLowerCase() === "websocket";
    if (isLast && status >= 200) this.#open.shift();
    if (isFirst) return { type: "http", method, path, status, ...payloadFields(content, "body") };
    return { type: `${method} ${path} → ${status}, continued`, ...payloadFields(content, "body") };
  }
}
