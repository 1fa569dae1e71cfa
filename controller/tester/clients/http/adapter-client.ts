/** Sends a client's request to a server over a real socket. */

import { type IncomingMessage, request as openRequest } from "node:http";
import { errorCode } from "../../../../device/errors.ts";
import type { Body } from "../../../../device/node/message.ts";
import type { HttpRequest } from "../../../check/workloads/http-calls.ts";
import { headBytesMax, headersOf } from "../../world/sockets/http-reader.ts";
import { limitAnswer, otherProtocolAnswer } from "./client-limits.ts";
import { encodeRequest, malformedAnswer, type ResponseHead, refusedAnswer, resetAnswer } from "./exchange.ts";
import { OpenResponse } from "./open-response.ts";

/** Where a server listens. `authority` is its address for the header `Host`. */
export type Endpoint = {
  readonly host: string;
  readonly port: number;
  readonly authority: string;
  readonly localAddress?: string | undefined;
};

/** When a response is overdue, and what takes the client's note about it. See `OpenResponse.overdue`. */
export type Patience = { readonly overdueMs: number; onNote(note: Body): void };

/**
 * Resolves with the answer to the client, however long that takes. Each request has a connection of its own, since a failure
 * on a reused one would not show whether the request has arrived.
 */
export function sendRequest(
  request: HttpRequest,
  { authority, ...ends }: Endpoint,
  { overdueMs, onNote }: Patience,
): Promise<Body> {
  const overdueAtMs = performance.now() + overdueMs;
  const { method, target: path, headers, content } = encodeRequest(request, authority);
  return new Promise((resolve) => {
    let isConnected = false;
    let timer: NodeJS.Timeout | undefined;
    const outgoing = openRequest({ ...ends, method, path, headers, agent: false, maxHeaderSize: headBytesMax });
    // Node would drop the others without an error.
    outgoing.maxHeadersCount = 0;
    const end = (answer: Body): void => {
      clearTimeout(timer);
      resolve(answer);
      outgoing.destroy();
    };
    const fail = (error: Error): void => end(isConnected ? answerAfter(error) : answerBefore(error));
    outgoing.once("socket", (socket) =>
      socket.once("connect", () => {
        isConnected = true;
      }),
    );
    outgoing.on("error", fail);
    outgoing.once("upgrade", (_response, socket) => {
      socket.destroy();
      end(malformedAnswer);
    });
    outgoing.once("response", (incoming) => {
      const response = new OpenResponse(request, headOf(incoming));
      timer = setTimeout(
        () => {
          const report = response.overdue();
          if (report !== null && "answer" in report) end(report.answer);
          else if (report !== null) onNote(report.note);
        },
        Math.max(0, overdueAtMs - performance.now()),
      );
      readBody(incoming, response).then(end, fail);
    });
    outgoing.end(content);
  });
}

async function readBody(incoming: IncomingMessage, response: OpenResponse): Promise<Body> {
  const atHead = response.add("");
  if (atHead !== null) return atHead;
  for await (const content of incoming.setEncoding("latin1")) {
    const answer = response.add(content);
    if (answer !== null) return answer;
  }
  return response.end();
}

/** Node's own `headers` drop the repetitions of some names, which the simulated client keeps. */
function headOf({ statusCode: status = 0, rawHeaders }: IncomingMessage): ResponseHead {
  const lines = rawHeaders.flatMap((name, at) => (at % 2 === 0 ? `${name}:${rawHeaders[at + 1]}` : []));
  return { status, headers: headersOf(lines) ?? new Map() };
}

function answerBefore(error: Error): Body {
  return ["EMFILE", "ENFILE", "EADDRNOTAVAIL", "ENOBUFS"].includes(errorCode(error))
    ? limitAnswer("sockets")
    : refusedAnswer;
}

/** The codes of Node's HTTP parser begin with `HPE_`. */
function answerAfter(error: Error): Body {
  const code = errorCode(error);
  if (!code.startsWith("HPE_")) return resetAnswer;
  if (code === "HPE_HEADER_OVERFLOW") return limitAnswer("head");
  const bytes = "rawPacket" in error && Buffer.isBuffer(error.rawPacket) ? error.rawPacket.toString("latin1") : "";
  return otherProtocolAnswer(bytes) ?? malformedAnswer;
}
