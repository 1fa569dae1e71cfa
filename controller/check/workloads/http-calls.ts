/** HTTP requests and responses, as the bodies of a test run's messages and as a user's model sees them. */

import type { Body } from "../../../device/node/message.ts";

/** A request from `generate`. Further fields are not sent, but the model sees them. */
export type HttpRequest = {
  readonly method: string;
  /** Begins with `/`, and may have a query. */
  readonly path: string;
  /** Sent as JSON. A string is sent as it is if `headers` has another content type. */
  // biome-ignore lint/suspicious/noExplicitAny: a model reads the fields of its own requests without casts.
  readonly body?: any;
  readonly headers?: { readonly [name: string]: string };
  /** For a stream: the client reads this many events, and disconnects. The response's `body` is then their list. */
  readonly readEvents?: number;
};

/** An event in a body of the type `text/event-stream`. In any other stream, an event is a line, as a string. */
export type ServerSentEvent = { readonly event?: string; readonly id?: string; readonly data: string };

/** The output of an HTTP call. `body` is parsed if its content type is JSON, and missing if it is empty. */
export type HttpResponse = {
  readonly status: number;
  // biome-ignore lint/suspicious/noExplicitAny: a model reads the fields of a response without casts.
  readonly body?: any;
  /** A recorded response always has them. Of a model's output, only the named ones are compared, and `null` means absent. */
  readonly headers?: HttpHeaders;
};

/** Recorded names are in lower case. The values of a repeated header are joined by commas, except those of `set-cookie`. */
export type HttpHeaders = {
  readonly "set-cookie"?: readonly string[] | null | undefined;
  // biome-ignore lint/suspicious/noExplicitAny: a string, which no index signature can say beside the list above.
  readonly [name: string]: any;
};

/** How a request ended: with a response, or with an `error` instead. */
export type HttpEnding =
  | (HttpResponse & { readonly error?: undefined })
  | ({ readonly error: "timeout" | "reset" } & { readonly [Field in keyof HttpResponse]?: undefined });

/** The export `outcomeOf` of a model file. `undefined` keeps the default. */
export type OutcomeOf<Input = HttpRequest> = (ending: HttpEnding, request: Input) => "ok" | "fail" | "info" | undefined;

/** The type of a request's message, such as `PUT /keys`. It is only a label, which stored runs have too. */
export function httpTypeOf({ method, path }: HttpRequest): string {
  return `${method} /${/^\/([^/?\d]*)(?:[/?]|$)/.exec(path)?.[1] ?? ""}`;
}

/** Whether a client's message stands for an HTTP request. */
export function isHttpRequest(body: Body): body is Body & HttpRequest {
  const { type, method, path } = body;
  return typeof method === "string" && typeof path === "string" && type === httpTypeOf({ method, path });
}

/** Whether a message stands for an HTTP response. It repeats the method and the path of its request. */
export function isHttpResponse(body: Body): body is Body & Omit<HttpRequest, "headers"> & HttpResponse {
  return body.type === "http" && typeof body["status"] === "number" && typeof body["path"] === "string";
}

/** Whether a client's message is the `readinessRequest` of a model file. */
export function isReadinessRequest(body: Body): boolean {
  return body["isReadinessRequest"] === true;
}

/** Whether an answer says that the client has left a stream at its timeout. */
export function isOpenStream(answer: Body): boolean {
  return answer.type === "error" && answer["isOpenStream"] === true;
}

/** The status and the body in a response's message. */
export function responseOf({ status, body }: HttpResponse): HttpResponse {
  return body === undefined ? { status } : { status, body };
}

/** A copy with a field `headers` that is not enumerable, so that copies, comparisons and JSON omit it. */
export function withHiddenHeaders<Value extends object>(value: Value, get: () => unknown): Value {
  return Object.defineProperty({ ...value }, "headers", { get, enumerable: false });
}
