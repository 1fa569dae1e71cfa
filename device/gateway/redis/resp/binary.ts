/** Converts between bytes and binary strings, which have one character for each byte. */

/** The maximum number of characters per `String.fromCharCode` call, since each one is an argument. */
const chunk = 4_096;

/** Bytes from a socket are Node's buffers, which convert a value ten times as fast. */
type Received = Uint8Array & { latin1Slice?(start: number, end: number): string };

/** Converts bytes to a binary string that does not keep their buffer in memory. */
export function textOf(bytes: Received, start = 0, end = bytes.length): string {
  if (end - start > 12 && bytes.latin1Slice !== undefined) return bytes.latin1Slice(start, end);
  if (end - start > chunk) {
    const parts: string[] = [];
    for (let at = start; at < end; at += chunk) parts.push(textOf(bytes, at, Math.min(at + chunk, end)));
    return parts.join("");
  }
  // Faster than a typed array as the list of arguments.
  const codes = new Array<number>(end - start);
  for (let at = start; at < end; at += 1) codes[at - start] = bytes[at] ?? 0;
  return String.fromCharCode.apply(null, codes);
}

/** Converts a binary string to bytes. */
export function bytesOf(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at += 1) bytes[at] = text.charCodeAt(at);
  return bytes;
}
