/**
 * The encoding of payloads between boards:
 *
 *     {"v":1,"crc":"8a2e91c7","from":"pi-1","boot":3,"connection":1,"seq":7,"atMs":5120,"to":"pi-2","messages":[...]}
 *     {"term":2,"command":{"client":"c1","session":4,"request":2,...}}
 *     {"term":2,"command":{"client":"c1","session":4,"request":3,...}}
 *
 * Each line is JSON. The lines after the first are the entries that `messages` carry, in order (see
 * `entry-lines.ts`). `crc` is the CRC-32C of everything after it, up to the end of the payload.
 */

import { joinBytes } from "../bytes.ts";
import { combineCrc32c, crc32cOfText } from "../crc32c.ts";
import { type Json, toAsciiJson } from "../json.ts";
import { beforeChecksum, beginningWith, coveredStart, hexOf } from "./checksum.ts";
import { type Decoded, dropped } from "./decoded.ts";
import { blockOf, EntryLines } from "./entry-lines.ts";
import type { PeerEnvelope } from "./envelope.ts";
import { Fields, parseObject } from "./fields.ts";
import { boardOf, entriesIn, readMessage, writeMessage } from "./message-codec.ts";
import { type Payload, tooLong, validated, wrongSender } from "./payload.ts";
import { readStamp } from "./stamp.ts";
import { wireVersion } from "./topics.ts";

/** The maximum size of a payload between boards: one entry of the maximum size, within the brokers' limit of 1.5 MiB. */
export const peerBytesMax: number = 1_560_000;

/** The maximum number of messages in one payload. */
export const messagesMax = 1_024;

/** Encodes a payload in ASCII. It must have at least one message, and all messages must go to the same board. */
export function encodePeer(envelope: PeerEnvelope): Payload {
  const { from, boot, connection, seq, atMs, stamp, sent, receipt, messages } = envelope;
  const [first] = messages;
  if (first === undefined) throw new RangeError("A payload must contain a message, which determines its receiver.");
  const to = boardOf(first.to);
  const written = messages.map((message) => writeMessage(message, from, to));
  const content: Record<string, Json> = { from, boot, connection, seq, atMs, to, messages: written };
  if (stamp !== undefined) content["stamp"] = stamp;
  if (sent !== undefined) content["sent"] = sent;
  if (receipt !== undefined) content["receipt"] = receipt;
  const head = toAsciiJson(content).slice(1);
  let checksum = crc32cOfText(head, 0);
  const blocks: Uint8Array[] = [];
  for (const message of messages) {
    const carried = entriesIn(message);
    if (carried === null || carried.entries.length === 0) continue;
    const block = blockOf(carried);
    checksum = combineCrc32c(checksum, block.checksum, block.lines.length);
    blocks.push(block.lines);
  }
  return { text: beginningWith(checksum) + head, body: blocks.length > 1 ? joinBytes(blocks) : blocks[0] };
}

/** Decodes a payload from the topic on which `expected.from` sends to `expected.to`. Validates every field. */
export function decodePeer(
  text: string,
  expected: { readonly from: string; readonly to: string },
): Decoded<PeerEnvelope> {
  if (text.length > peerBytesMax) return tooLong(text, peerBytesMax);
  if (!text.startsWith(beforeChecksum)) return withoutChecksum(text);
  const checksum = crc32cOfText(text, coveredStart);
  if (checksum < 0) return dropped("malformed", "a payload between boards must be ASCII");
  if (!text.startsWith(beginningWith(checksum))) {
    return dropped("checksum", `the checksum is ${hexOf(checksum)}, which does not match "crc"`);
  }
  const firstLineEnd = text.indexOf("\n");
  const head = parseObject(firstLineEnd === -1 ? text : text.slice(0, firstLineEnd));
  if (head === null) return dropped("malformed", "the first line must be one JSON object");
  const fields = new Fields(head);
  const from = fields.name("from");
  const to = fields.name("to");
  if (fields.problem !== null) return dropped("malformed", fields.problem);
  if (from !== expected.from) return wrongSender(expected.from, from);
  if (to !== expected.to) return dropped("foreign", `"to" is "${to}" on a topic to ${expected.to}`);
  return readMessages(fields, new EntryLines(text, firstLineEnd), expected);
}

function readMessages(
  fields: Fields,
  lines: EntryLines,
  { from, to }: { readonly from: string; readonly to: string },
): Decoded<PeerEnvelope> {
  const boot = fields.whole("boot");
  const connection = fields.whole("connection");
  const seq = fields.whole("seq");
  const atMs = fields.amount("atMs");
  const messages = fields.objects("messages", messagesMax).map((message) => readMessage(message, from, to, lines));
  if (fields.problem === null) {
    if (lines.problem !== null) return dropped("malformed", lines.problem);
    if (!lines.isAtEnd) return dropped("malformed", "the payload has more lines than entries");
    const foreign = messages.find((message) => boardOf(message.from) !== from || boardOf(message.to) !== to);
    if (foreign !== undefined) {
      return dropped("foreign", `a message from ${foreign.from} to ${foreign.to} in a payload from ${from} to ${to}`);
    }
  }
  const sent = fields.has("sent") && { sent: fields.whole("sent") };
  const receipt = fields.has("receipt") && { receipt: fields.whole("receipt") };
  return validated(fields, { from, boot, connection, seq, atMs, messages, ...readStamp(fields), ...sent, ...receipt });
}

function withoutChecksum(text: string): Decoded<never> {
  const version = /^\{"v":(\d+),/.exec(text)?.[1];
  return version === undefined || version === String(wireVersion)
    ? dropped("malformed", `a payload between boards must start with ${beforeChecksum}`)
    : dropped("version", `"v", the version, is ${version}: it must be ${wireVersion}`);
}
