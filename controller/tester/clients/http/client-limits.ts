/** The responses that a correct server may send, but Adrift's client cannot read. A run ends at the first one. */

import { type Body, errorCodes } from "../../../../device/node/message.ts";
import type { NodeEvent } from "../../../../sim/nodes/nodes.ts";
import { type Doubt, voiding } from "../../programs/doubt.ts";
import { headBytesMax } from "../../world/sockets/http-reader.ts";

/** The most bytes that a client accepts as the body of a response. */
export const responseBytesMax = 4 << 20;

const limits = {
  body: {
    text: `the response has more than ${responseBytesMax >> 20} MiB`,
    advice: "Let the model ask for less data.",
  },
  head: {
    text: `the response has more than ${headBytesMax >> 10} KiB of headers`,
    advice: "Send shorter ones in tests.",
  },
  compression: {
    text: "the response is compressed",
    advice: "Compress only if Accept-Encoding allows it, and do not set that header.",
  },
  sockets: {
    text: "this machine has no file or port left for a connection",
    advice: "Raise ulimit -n, or lower --rate.",
  },
  http2: { text: "the server speaks HTTP/2", advice: "Let it serve HTTP/1.1 on PORT in tests." },
  tls: { text: "the server speaks TLS", advice: "Let it serve plain HTTP on PORT in tests." },
} as const;

/** The answer to a client that has met a limit. */
export function limitAnswer(limit: keyof typeof limits): Body {
  return { type: "error", code: errorCodes.crash, text: limits[limit].text, clientLimit: limit };
}

/** `null` unless the event is such an answer. */
export function clientLimitIn(event: NodeEvent): Doubt | null {
  if (event.kind !== "message" || event.message.body.type !== "error") return null;
  const { clientLimit } = event.message.body;
  const [, limit] = Object.entries(limits).find(([name]) => name === clientLimit) ?? [];
  if (limit === undefined) return null;
  return voiding(
    `Adrift's HTTP client cannot read an answer of ${event.by}: ${limit.text}. ${limit.advice}`,
    event.atUs,
  );
}

/** The answer if the first bytes of a response are a frame of HTTP/2 (SETTINGS or GOAWAY), or an alert of TLS. */
export function otherProtocolAnswer(start: string): Body | null {
  if (start.startsWith("\x15\x03")) return limitAnswer("tls");
  const isOfConnection = start.startsWith("\0") && start.slice(4, 9) === "\0\0\0\0\0";
  return isOfConnection && ["\x04", "\x07"].includes(start.charAt(3)) ? limitAnswer("http2") : null;
}
