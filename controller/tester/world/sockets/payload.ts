/** Bytes on the simulated network are strings with one character for each byte. */

import { parseExact } from "../../../../device/node/exact-json.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";

/** A run's events keep this much of a text. The checksum of its packet covers the rest. */
const shownBytesMax = 2_000;
/** More arguments could overflow the stack. */
const argumentsMax = 8_192;

/** The bytes of such a string. */
export function bytesOf(data: string): Uint8Array {
  const bytes = new Uint8Array(data.length);
  for (let at = 0; at < data.length; at += 1) bytes[at] = data.charCodeAt(at);
  return bytes;
}

/** The string of these bytes. */
export function dataOf(bytes: Uint8Array): string {
  let data = "";
  for (let at = 0; at < bytes.length; at += argumentsMax)
    data += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + argumentsMax));
  return data;
}

/** The fields that show a payload in a message: as JSON or text under this name, and otherwise only its size. */
export function payloadFields(data: string, name: string): Readonly<Record<string, unknown>> {
  if (data === "") return {};
  const text = textOf(data, shownBytesMax);
  if (text === null) return { bytes: data.length };
  return data.length <= shownBytesMax ? { [name]: jsonOrText(text) } : { [name]: text, bytes: data.length };
}

/** The first bytes as text, with `…` if there are more; `null` if they are binary. */
export function textOf(data: string, bytesMax: number): string | null {
  const isWhole = data.length <= bytesMax;
  if (isWhole && /^[ -~]*$/.test(data)) return data;
  // As a stream, the decoder holds back a character that is cut off.
  const text = new TextDecoder().decode(bytesOf(data.slice(0, bytesMax)), { stream: !isWhole });
  if (/[^\P{Control}\t\r\n]|\uFFFD/u.test(text)) return null;
  return isWhole ? text : `${text}…`;
}

/** The value of a JSON text; otherwise the text itself. */
function jsonOrText(text: string): unknown {
  try {
    return parseExact(text);
  } catch {
    return text;
  }
}

/** Whether a message stands for bytes on a simulated socket. */
export function isOfSocket({ checksum }: Flight): boolean {
  return checksum !== undefined;
}
