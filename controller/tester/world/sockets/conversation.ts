/** Reads along on a connection between two nodes, so that a run's events show HTTP and WebSocket messages instead of bytes. */

import type { Body } from "../../../../device/node/message.ts";
import { Fingerprint } from "../../../../sim/kernel/fingerprint.ts";
import { type HttpRequest, httpTypeOf } from "../../../check/workloads/http-calls.ts";
import { type HttpPart, HttpReader } from "./http-reader.ts";
import { PacketTrace, type TraceLog } from "./packet-trace.ts";
import { payloadFields } from "./payload.ts";
import { FrameReader } from "./websocket-frames.ts";

/** What one end has sent so far. */
type Direction = {
  readonly src: string;
  readonly dest: string;
  /** The type of a message in an unknown protocol. */
  readonly rawType: string;
  readonly http: HttpReader;
  readonly frames: FrameReader;
  readonly checksum: Fingerprint;
  describe(part: HttpPart): Body;
};

/** One connection. */
export class Conversation {
  readonly #log: TraceLog;
  readonly #port: number;
  readonly #fromClient: Direction;
  readonly #fromServer: Direction;
  /** The requests whose responses are not complete, in order. */
  readonly #open: HttpRequest[] = [];
  #isWebSocket = false;

  constructor(log: TraceLog, client: string, server: string, port: number) {
    const fresh = () => ({ frames: new FrameReader(), checksum: new Fingerprint() });
    this.#log = log;
    this.#port = port;
    this.#fromClient = {
      ...fresh(),
      src: client,
      dest: server,
      rawType: `TCP to port ${port}`,
      http: new HttpReader("requests"),
      describe: (part) => this.#describeRequest(part),
    };
    this.#fromServer = {
      ...fresh(),
      src: server,
      dest: client,
      rawType: `TCP from port ${port}`,
      http: new HttpReader("responses", () => this.#open[0]?.method),
      describe: (part) => this.#describeResponse(part),
    };
  }

  /** A request is never written if its connection fails, so the events show that failure instead. */
  traceOfConnect(): PacketTrace {
    const { src, dest } = this.#fromClient;
    const bodies = [{ type: `connect to port ${this.#port}` }];
    return new PacketTrace(this.#log, { src, dest, bodies, checksum: "", isRoutine: true });
  }

  readonly traceOfClient = (data: string): PacketTrace => this.#trace(this.#fromClient, data);

  readonly traceOfServer = (data: string): PacketTrace => this.#trace(this.#fromServer, data);

  #trace({ src, dest, rawType, http, frames, checksum, describe }: Direction, data: string): PacketTrace {
    const bodies: Body[] = [];
    const rest = http.read(data, (part) => bodies.push(describe(part)));
    if (this.#isWebSocket) {
      for (const { name, payload } of frames.read(rest))
        bodies.push({ type: `WebSocket ${name}`, ...payloadFields(payload, "data") });
    } else if (rest !== "") bodies.push({ type: rawType, ...payloadFields(rest, "data") });
    checksum.mixText(data);
    return new PacketTrace(this.#log, { src, dest, bodies, checksum: checksum.digest() });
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
