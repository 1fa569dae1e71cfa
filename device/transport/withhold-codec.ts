/**
 * The encoding of requests to an embedded broker to withhold messages, and of its answers. This makes partitions that
 * cables cannot. Each pair is one direction: messages from `from` to `to`, on the broker of `to`'s inbox.
 */

import { toAsciiJson } from "../json.ts";
import type { Decoded } from "./decoded.ts";
import { openPayload, validated, wrongSender } from "./payload.ts";
import { wireVersion } from "./topics.ts";

/** The maximum size of such a payload. */
const withholdBytesMax: number = 256 * 1024;

/** The maximum number of pairs, enough for all pairs of a large bench. */
const withheldPairsMax = 1_024;

/** A request to withhold messages. Without pairs it only requests the current state. */
export type WithholdRequest = {
  /** Returned in the answer. */
  readonly number: number;
  /** `leaseMs`: the duration, unless the request is repeated; 0 ends the withholding. */
  readonly pairs: readonly { readonly from: string; readonly to: string; readonly leaseMs: number }[];
};

/** The messages that a broker withholds. Published after each request and whenever a lease expires. */
export type WithheldEnvelope = {
  /** The broker. */
  readonly from: string;
  /** The number of the answered request; `null` if a lease expired. */
  readonly answers: number | null;
  readonly pairs: readonly { readonly from: string; readonly to: string; readonly remainingMs: number }[];
};

/** Encodes a request. */
export function encodeWithhold({ number, pairs }: WithholdRequest): string {
  return toAsciiJson({ v: wireVersion, number, pairs: pairs.map(({ from, to, leaseMs }) => ({ from, to, leaseMs })) });
}

/** Decodes a request. */
export function decodeWithhold(text: string): Decoded<WithholdRequest> {
  const opened = openPayload(text, withholdBytesMax);
  if (!opened.ok) return opened;
  const fields = opened.value;
  return validated(fields, {
    number: fields.whole("number"),
    pairs: fields.objects("pairs", withheldPairsMax, 0).map((pair) => ({
      from: pair.name("from"),
      to: pair.name("to"),
      leaseMs: pair.whole("leaseMs"),
    })),
  });
}

/** Encodes an answer. */
export function encodeWithheld({ from, answers, pairs }: WithheldEnvelope): string {
  const written = pairs.map(({ from, to, remainingMs }) => ({ from, to, remainingMs }));
  return toAsciiJson({ v: wireVersion, from, answers, pairs: written });
}

/** Decodes an answer from the broker `expected.broker`. */
export function decodeWithheld(text: string, expected: { readonly broker: string }): Decoded<WithheldEnvelope> {
  const opened = openPayload(text, withholdBytesMax);
  if (!opened.ok) return opened;
  const fields = opened.value;
  const from = fields.name("from");
  if (fields.problem === null && from !== expected.broker) return wrongSender(expected.broker, from);
  return validated(fields, {
    from,
    answers: fields.wholeOrNull("answers"),
    pairs: fields.objects("pairs", withheldPairsMax, 0).map((pair) => ({
      from: pair.name("from"),
      to: pair.name("to"),
      remainingMs: pair.whole("remainingMs"),
    })),
  });
}
