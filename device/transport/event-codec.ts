/** The encoding of events: one record of a board's flight recorder per payload. */

import { toAsciiJson } from "../json.ts";
import type { Decoded } from "./decoded.ts";
import type { EventEnvelope, FlightRecord } from "./envelope.ts";
import type { Fields } from "./fields.ts";
import { openPayload, validated, wrongSender } from "./payload.ts";
import { wireVersion } from "./topics.ts";

/** The maximum size of an event payload. */
const eventBytesMax: number = 64 * 1024;

/** Encodes a payload. */
export function encodeEvent({ from, boot, seq, record }: EventEnvelope): string {
  return toAsciiJson({ v: wireVersion, from, boot, seq, record });
}

/** Decodes a payload from the event topic of `expected.board`. */
export function decodeEvent(text: string, expected: { readonly board: string }): Decoded<EventEnvelope> {
  const opened = openPayload(text, eventBytesMax);
  if (!opened.ok) return opened;
  const fields = opened.value;
  const from = fields.name("from");
  if (fields.problem === null && from !== expected.board) return wrongSender(expected.board, from);
  const boot = fields.whole("boot");
  const seq = fields.whole("seq");
  return validated(fields, { from, boot, seq, record: readRecord(fields.object("record")) });
}

/** Reads a flight record from an event or from the reply to a `flight` request. */
export function readRecord(fields: Fields): FlightRecord {
  return {
    number: fields.whole("number"),
    boot: fields.whole("boot"),
    wallUs: fields.whole("wallUs"),
    monotonicUs: fields.whole("monotonicUs"),
    happening: fields.value("happening"),
  };
}
