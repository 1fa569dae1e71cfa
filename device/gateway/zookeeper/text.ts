/** Converts between bytes and the encoding of node data in the log. */

import { isBase64 } from "../../base64.ts";
import { dataLengthOf, type NodeData } from "../../machine/tree/index.ts";
import { asciiOf } from "../../utf8.ts";

/**
 * Converts received data: printable ASCII to text, anything else to base64. Text with many quotes also becomes base64,
 * since each quote takes two characters in the log. So data never grows by more than a third.
 */
export function dataOf(bytes: Uint8Array): NodeData {
  return isShortAsText(bytes) ? asciiOf(bytes) : { base64: bytes.toBase64() };
}

/**
 * Writes data as bytes to `target`, which must have room for them. The tree checks only the length of base64, so a client
 * of MQTT can store other characters. Such data reads as zeros.
 */
export function writeData(data: Exclude<NodeData, null>, target: Uint8Array, at: number): void {
  if (typeof data === "string") for (let i = 0; i < data.length; i += 1) target[at + i] = data.charCodeAt(i);
  else if (isBase64(data.base64)) target.subarray(at).setFromBase64(data.base64);
  else target.fill(0, at, at + dataLengthOf(data));
}

function isShortAsText(bytes: Uint8Array): boolean {
  let escaped = 0;
  for (let at = 0; at < bytes.length; at += 1) {
    const byte = bytes[at] ?? 0;
    if (byte > 0x7e || (byte < 0x20 && byte !== 0x0a)) return false;
    if (byte === 0x0a || byte === 0x22 || byte === 0x5c) escaped += 1;
  }
  return 3 * escaped <= bytes.length;
}
