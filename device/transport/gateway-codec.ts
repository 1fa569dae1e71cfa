/**
 * The encoding of messages between the gateways of two boards: one line of JSON, a line feed, and then any bytes.
 *
 *     {"v":1,"crc":"8a2e91c7","from":"pi-1","boot":3,"connection":1,"seq":7,"to":"pi-2","protocol":"p","header":{...}}
 *
 * `crc` is the CRC-32C of everything after it, up to the end of the payload.
 */

import { combineCrc32c, crc32c, crc32cOfText } from "../crc32c.ts";
import { type Json, toAsciiJson } from "../json.ts";
import { beginningWith, coveredStart, hexOf } from "./checksum.ts";
import { type Decoded, dropped } from "./decoded.ts";
import type { Origin } from "./envelope.ts";
import { openPayload, validated, wrongSender } from "./payload.ts";
import { peerBytesMax } from "./peer-codec.ts";

/** `adrift/<cluster>/gateway/<to>/<from>`. */
export type GatewayEnvelope = Origin & {
  /** As in `PeerEnvelope`. */
  readonly connection: number;
  readonly to: string;
  readonly protocol: string;
  readonly header: Json;
  readonly body: Uint8Array;
};

/** What an observer reads of a `GatewayEnvelope`. */
export type GatewayHead = Pick<GatewayEnvelope, "from" | "to" | "protocol" | "header">;

const firstLineBytesMax = 512 * 1_024;

const lineFeed = 0x0a;

/** The ASCII text that precedes the body in a payload, with its line feed. */
export function encodeGatewayHead(
  { from, boot, connection, seq, to, protocol, header, body }: GatewayEnvelope,
  bodyChecksum = crc32c(body, 0, body.length),
): string {
  const covered = `${toAsciiJson({ from, boot, connection, seq, to, protocol, header }).slice(1)}\n`;
  return beginningWith(combineCrc32c(crc32cOfText(covered, 0), bodyChecksum, body.length)) + covered;
}

/** Decodes only the first line of a payload, for displays. The checksum is not verified, since it covers the body too. */
export function decodeGatewayHead(
  payload: string,
  { from, to }: Pick<GatewayHead, "from" | "to">,
): Decoded<GatewayHead> {
  const opened = openPayload(payload.split("\n", 1)[0] ?? "", firstLineBytesMax);
  if (!opened.ok) return opened;
  const fields = opened.value;
  return validated(fields, { from, to, protocol: fields.name("protocol"), header: fields.value("header") });
}

/** Decodes a payload from the topic on which `expected.from` sends to `expected.to`. The body is not copied. */
export function decodeGateway(
  payload: Uint8Array,
  expected: { readonly from: string; readonly to: string },
): Decoded<GatewayEnvelope> {
  if (payload.length > peerBytesMax) {
    return dropped("oversized", `the payload has ${payload.length} bytes; the limit is ${peerBytesMax}`);
  }
  const end = payload.indexOf(lineFeed);
  if (end < coveredStart) return dropped("malformed", "the payload must begin with a line of JSON");
  const line = textOf(payload.subarray(0, end));
  const opened = openPayload(line, firstLineBytesMax);
  if (!opened.ok) return opened;
  const checksum = crc32c(payload, coveredStart, payload.length);
  if (!line.startsWith(beginningWith(checksum))) {
    return dropped("checksum", `the checksum is ${hexOf(checksum)}, which does not match "crc"`);
  }
  const fields = opened.value;
  const [from, to] = [fields.name("from"), fields.name("to")];
  if (fields.problem !== null) return dropped("malformed", fields.problem);
  if (from !== expected.from) return wrongSender(expected.from, from);
  if (to !== expected.to) return dropped("foreign", `"to" is "${to}" on a topic to ${expected.to}`);
  return validated(fields, {
    from,
    boot: fields.whole("boot"),
    connection: fields.whole("connection"),
    seq: fields.whole("seq"),
    to,
    protocol: fields.name("protocol"),
    header: fields.value("header"),
    body: payload.subarray(end + 1),
  });
}

function textOf(bytes: Uint8Array): string {
  let text = "";
  // A call takes a limited number of arguments.
  for (let at = 0; at < bytes.length; at += 8_192) {
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + 8_192));
  }
  return text;
}
