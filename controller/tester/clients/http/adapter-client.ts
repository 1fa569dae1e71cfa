/** Sends a client's request to a server over a real socket. */

import { type IncomingMessage, request as openRequest } from "node:http";
import { errorCode } from "../../../../device/errors.ts";
import type { Body } from "../../../../device/node/message.ts";
import type { HttpRequest } from "../../../check/workloads/http-calls.ts";
import { headersOf } from "../../world/sockets/http-reader.ts";
import {
  encodeRequest,
  type ResponseHead,
  refusedAnswer,
  resetAnswer,
  responseAnswer,
  responseBytesMax,
  unreadableAnswer,
} from "./exchange.ts";

/** Where a server listens. `authority` is its address for the header `Host`. */
export type Endpoint = {
  readonly host: string;
  readonly port: number;
  readonly authority: string;
  readonly localAddress?: string | undefined;
};

/**
 * Resolves with the answer to the client, however long that takes. Each request has a connection of its own, since a failure
 * on a reused one would not show whether the request has arrived.
 */
export function sendRequest(request: HttpRequest, { authority, ...ends }: Endpoint): Promise<Body> {
  const { method, target: path, headers, content } = encodeRequest(request, authority);
  return new Promise((resolve) => {
    let isConnected = false;
    const outgoing = openRequest({ ...ends, method, path, headers, agent: false, maxHeaderSize: responseBytesMax });
    const end = (answer: Body): void => {
      resolve(answer);
      outgoing.destroy();
    };
    const fail = (error: Error): void => end(isConnected ? answerAfter(error) : refusedAnswer);
    outgoing.once("socket", (socket) =>
      socket.once("connect", () => {
        isConnected = true;
      }),
    );
    outgoing.on("error", fail);
    outgoing.once("upgrade", (_response, socket) => {
      socket.destroy();
      end(unreadableAnswer);
    });
    outgoing.once("response", (response) => readResponse(request, response).then(end, fail));
    outgoing.end(content);
  });
}

async function readResponse(request: HttpRequest, response: IncomingMessage): Promise<Body> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    bytes += chunk.length;
    if (bytes > responseBytesMax) return unreadableAnswer;
    chunks.push(chunk);
  }
  return responseAnswer(request, headOf(response), Buffer.concat(chunks));
}

/** Node's own `headers` drop the repetitions of some names, which the simulated client keeps. */
function headOf({ statusCode: status = 0, rawHeaders }: IncomingMessage): ResponseHead {
  const lines = rawHeaders.flatMap((name, at) => (at % 2 === 0 ? `${name}:${rawHeaders[at + 1]}` : []));
  return { status, headers: headersOf(lines) ?? new Map() };
}

/** The codes of Node's HTTP parser begin with `HPE_`. */
function answerAfter(error: Error): Body {
  return errorCode(error).startsWith("HPE_") ? unreadableAnswer : resetAnswer;
}
