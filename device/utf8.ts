/** Converts between text and bytes in pure modules. */

/** Declared here because pure modules use neither Node's nor the browser's types. */
declare class TextDecoder {
  constructor(label: string, options: { readonly ignoreBOM: boolean });
  decode(bytes: Uint8Array): string;
}
declare class TextEncoder {
  encode(text: string): Uint8Array;
}

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const encoder = new TextEncoder();

/** The maximum number of characters per `String.fromCharCode` call, since each one is an argument. */
const chunk = 4_096;

/** Decodes UTF-8. Replaces invalid bytes, and keeps a byte order mark, which is part of a client's text. */
export function decodeUtf8(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Encodes text in UTF-8. */
export function encodeUtf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Decodes bytes that are known to be ASCII. Any other byte becomes the character with its code. */
export function asciiOf(bytes: Uint8Array): string {
  if (bytes.length <= chunk) return chunkOf(bytes);
  const parts: string[] = [];
  for (let at = 0; at < bytes.length; at += chunk) parts.push(chunkOf(bytes.subarray(at, at + chunk)));
  return parts.join("");
}

/** Five times as fast as a call with spread arguments. */
function chunkOf(bytes: Uint8Array): string {
  return Reflect.apply(String.fromCharCode, undefined, bytes);
}
