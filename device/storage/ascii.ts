/** Conversion between ASCII text and bytes, one byte per character. */

/** Writes `text` into `bytes` at `offset`. Throws a `RangeError` if it is not ASCII. */
export function writeAscii(bytes: Uint8Array, offset: number, text: string): void {
  const length = text.length;
  if (length >= longTextLength) {
    // A character that is not ASCII takes more than one byte, so the text does not fit.
    const { read } = encoder.encodeInto(text, bytes.subarray(offset, offset + length));
    if (read !== length) throw notAscii(text);
    return;
  }
  let allBits = 0;
  for (let position = 0; position < length; position += 1) {
    const code = text.charCodeAt(position);
    allBits |= code;
    bytes[offset + position] = code;
  }
  if (allBits > 0x7f) throw notAscii(text);
}

/** Encodes `text`. Throws a `RangeError` if it is not ASCII. */
export function asciiBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  writeAscii(bytes, 0, text);
  return bytes;
}

/** Decodes `bytes` from `start` up to `end`. A damaged byte also becomes one character. */
export function readAscii(bytes: Uint8Array, start: number, end: number): string {
  return decoder.decode(bytes.subarray(start, end));
}

function notAscii(text: string): RangeError {
  return new RangeError(`Only ASCII text can be stored, and this is not: ${text.slice(0, 80)}`);
}

/** Declared here because this module uses neither Node's nor the browser's types. */
declare class TextDecoder {
  constructor(label: string);
  decode(bytes: Uint8Array): string;
}
declare class TextEncoder {
  encodeInto(text: string, bytes: Uint8Array): { readonly read: number };
}

const decoder = new TextDecoder("latin1");
const encoder = new TextEncoder();
/** From this length on the encoder is faster than a loop. */
const longTextLength = 256;
