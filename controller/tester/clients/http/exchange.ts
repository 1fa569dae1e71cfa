/** What a client sends to an HTTP server and makes of its response, in the simulator and over real sockets alike. */

import { parseExact } from "../../../../device/node/exact-json.ts";
import { type Body, errorCodes } from "../../../../device/node/message.ts";
import type { HttpHeaders, HttpRequest } from "../../../check/workloads/http-calls.ts";
import type { HttpHead } from "../../world/sockets/http-reader.ts";
import { dataOf } from "../../world/sockets/payload.ts";

/** A request that is ready to be sent. The names of its headers are in lower case. */
export type EncodedRequest = {
  readonly method: string;
  /** The path, with all characters escaped that a request line must not have. */
  readonly target: string;
  readonly headers: { readonly [name: string]: string };
  readonly content: Uint8Array;
};

/** The head of a response. */
export type ResponseHead = Pick<HttpHead, "status" | "headers">;

/** The HTTP library sets these, by the moment or the connection, so no model could expect them. */
const unrecordedHeaders: ReadonlySet<string> = new Set(["connection", "date", "keep-alive", "transfer-encoding"]);

const jsonType = /^[^;]*[/+]json\s*(?:;|$)/i;
const charsetParameter = /;\s*charset="?([^\s;"]+)/i;

/** @param authority The server's host and port. */
export function encodeRequest({ method, path, body, headers = {} }: HttpRequest, authority: string): EncodedRequest {
  const given = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
  const type = given["content-type"] ?? "application/json";
  const text = typeof body === "string" && !jsonType.test(type) ? body : JSON.stringify(body);
  const content = new TextEncoder().encode(text ?? "");
  const hasLength = body !== undefined || /^(?:POST|PUT|PATCH)$/.test(method);
  return {
    method,
    target: path.replaceAll(/[^!-~]+|#/g, encodeURIComponent),
    headers: {
      host: authority,
      "accept-encoding": "identity",
      ...(body !== undefined && { "content-type": type }),
      ...given,
      ...(hasLength && { "content-length": String(content.length) }),
    },
    content,
  };
}

/** The answer to a client, without `in_reply_to`. */
export function responseAnswer(request: HttpRequest, head: ResponseHead, content: Uint8Array): Body {
  return headAnswer(request, head, bodyOf(content, head.headers.get("content-type") ?? ""));
}

/** The same for a body that is already decoded. */
export function headAnswer({ method, path }: HttpRequest, { status, headers }: ResponseHead, body: unknown): Body {
  return { type: "http", method, path, status, ...(body !== undefined && { body }), headers: recordedOf(headers) };
}

export function isCompressed({ headers }: ResponseHead): boolean {
  const codings = ["content-encoding", "transfer-encoding"].flatMap((name) => headers.get(name)?.split(",") ?? []);
  return codings.some((coding) => !/^\s*(?:identity|chunked)?\s*$/i.test(coding));
}

function recordedOf(headers: ResponseHead["headers"]): HttpHeaders {
  const kept = [...headers].filter(([name]) => !unrecordedHeaders.has(name));
  return Object.fromEntries(kept.map(([name, value]) => [name, name === "set-cookie" ? value.split("\n") : value]));
}

/** Content that is not what its type declares gets a form of its own, so that it never equals a well-formed body. */
function bodyOf(content: Uint8Array, type: string): unknown {
  const text = textOf(content, charsetParameter.exec(type)?.[1] ?? "utf-8");
  if (text === null) return { base64: btoa(dataOf(content)) };
  if (text === "") return undefined;
  try {
    return jsonType.test(type) ? parseExact(text) : text;
  } catch {
    return { invalidJson: text };
  }
}

/** `null` if the bytes are not text. An unknown charset counts as UTF-8, as it does in `fetch`. */
function textOf(content: Uint8Array, charset: string): string | null {
  try {
    return new TextDecoder(charset, { fatal: true }).decode(content);
  } catch (error) {
    return error instanceof RangeError ? textOf(content, "utf-8") : null;
  }
}

/** The answer if the connection was refused, so that the request was never sent. */
export const refusedAnswer: Body = {
  type: "error",
  code: errorCodes.temporarilyUnavailable,
  text: "connection refused",
};

/** The answer if the connection ended before the response was complete. */
export const resetAnswer: Body = { type: "error", code: errorCodes.crash, text: "connection reset" };

/** The answer if the response breaks the rules of HTTP/1. */
export const malformedAnswer: Body = {
  type: "error",
  code: errorCodes.crash,
  text: "the response is not valid HTTP/1",
};
