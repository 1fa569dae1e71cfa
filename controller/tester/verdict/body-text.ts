/** Messages of learners' nodes as text. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Body } from "../../../device/node/message.ts";
import { printable } from "../../../device/printable.ts";
import type { Flight } from "../../../sim/nodes/nodes.ts";
import { count } from "../../base/words.ts";
import { isHttpRequest, isHttpResponse } from "../../check/workloads/http-calls.ts";

/** The content of a message without its ids, shortened: `broadcast message: 17`, or `POST /replicate → 200`. */
export function bodyText(body: Body, lengthMax: number): string {
  const text = printable(httpText(body) ?? fieldsText(body));
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}

/** What else there is to say about a message that was not lost, after the separator; empty for most. */
export function flightRemark({ meant, isRetransmitted }: Flight, separator: string): string {
  if (meant !== undefined) return `${separator}a lie`;
  return isRetransmitted === true ? `${separator}sent again by TCP` : "";
}

/** `null` unless the message stands for an HTTP request or response. */
export function httpText(body: Body): string | null {
  const status = isHttpResponse(body) ? ` → ${body.status}` : "";
  if (status === "" && !isHttpRequest(body)) return null;
  return `${body["method"]} ${body["path"]}${status}${contentText(body)}`;
}

/** The body of an HTTP message, with the space before it. Only the size is recorded of one that is no text. */
function contentText({ body, bytes }: Body): string {
  if (body !== undefined) return `  ${stringifyExact(body)}`;
  return typeof bytes === "number" ? `  ${count(bytes, "byte")}` : "";
}

function fieldsText({ type = "", msg_id: _, in_reply_to: __, ...fields }: Body): string {
  return [type, ...Object.entries(fields).map(([field, value]) => `${field}: ${stringifyExact(value)}`)].join("  ");
}
