/** Converts between text and UTF-8, for code that has no `TextEncoder`. */

/** The maximum number of characters per `String.fromCharCode` call, since each one is an argument. */
const chunk = 4_096;

/** Decodes UTF-8. Replaces invalid bytes. */
export function decodeUtf8(bytes: Uint8Array): string {
  if (!bytes.some((byte) => byte > 0x7f)) return asciiOf(bytes);
  let text = "";
  for (let at = 0; at < bytes.length;) {
    const [point, length] = pointAt(bytes, at);
    text += String.fromCodePoint(point);
    at += length;
  }
  return text;
}

/** Encodes text in UTF-8. */
export function encodeUtf8(text: string): Uint8Array {
  const bytes: number[] = [];
  for (const character of text) {
    const point = character.codePointAt(0) ?? 0;
    if (point < 0x80) bytes.push(point);
    else if (point < 0x800) bytes.push(0xc0 | (point >> 6), tail(point));
    else if (point < 0x10000) bytes.push(0xe0 | (point >> 12), tail(point >> 6), tail(point));
    else bytes.push(0xf0 | (point >> 18), tail(point >> 12), tail(point >> 6), tail(point));
  }
  return Uint8Array.from(bytes);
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

const replacement = 0xfffd;

/** The code point at a position, and its number of bytes. */
function pointAt(bytes: Uint8Array, at: number): readonly [point: number, length: number] {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return [first, 1];
  const length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  if (first < 0xc2 || first > 0xf4 || at + length > bytes.length) return [replacement, 1];
  let point = first & (0x7f >> length);
  for (let i = 1; i < length; i += 1) {
    const byte = bytes[at + i] ?? 0;
    if ((byte & 0xc0) !== 0x80) return [replacement, 1];
    point = (point << 6) | (byte & 0x3f);
  }
  const smallest = length === 4 ? 0x10000 : length === 3 ? 0x800 : 0x80;
  const isValid = point >= smallest && point <= 0x10ffff && !(point >= 0xd800 && point <= 0xdfff);
  return isValid ? [point, length] : [replacement, 1];
}

function tail(bits: number): number {
  return 0x80 | (bits & 0x3f);
}
