/** The common part of all payloads except Raft's: one JSON object with a version and an origin. */

import { type Decoded, dropped } from "./decoded.ts";
import { Fields, parseObject, valueDepthMax } from "./fields.ts";
import { isNestedDeeper } from "./nesting.ts";
import { wireVersion } from "./topics.ts";

/** A payload: ASCII text, and the bytes after it. */
export type Payload = { readonly text: string; readonly body?: Uint8Array | undefined };

/** The maximum nesting of a payload: values are inside a list of requests or replies. */
const payloadDepthMax = valueDepthMax + 4;

/** Parses a payload and checks its size, nesting and version. `sizeMax` is in characters. */
export function openPayload(text: string, sizeMax: number): Decoded<Fields> {
  if (text.length > sizeMax) return tooLong(text, sizeMax);
  if (isNestedDeeper(text, payloadDepthMax)) {
    return dropped("malformed", `a value may be nested at most ${valueDepthMax} deep`);
  }
  const object = parseObject(text);
  if (object === null) return dropped("malformed", "the payload must be one JSON object");
  const { v } = object;
  if (v === wireVersion) return { ok: true, value: new Fields(object) };
  return v === undefined
    ? dropped("malformed", `"v", the version, is missing: it must be ${wireVersion}`)
    : dropped("version", `"v", the version, must be ${wireVersion}`);
}

/** Drops a payload that exceeds the size limit of its topic. */
export function tooLong(text: string, sizeMax: number): Decoded<never> {
  return dropped("oversized", `the payload has ${text.length} bytes; the limit is ${sizeMax}`);
}

/** Drops a payload whose sender does not match its topic. */
export function wrongSender(expected: string, actual: string): Decoded<never> {
  return dropped("foreign", `"from" is ${JSON.stringify(actual)} on a topic of ${expected}`);
}

/** Returns `value`, or drops the payload if a field was invalid. */
export function validated<Value>(fields: Fields, value: Value): Decoded<Value> {
  return fields.problem === null ? { ok: true, value } : dropped("malformed", fields.problem);
}
