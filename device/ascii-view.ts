/** Checks that a text is ASCII by encoding it. For a long text, that is ten times as fast as a regular expression. */

/** Declared here because this file uses neither Node's nor the browser's types. */
declare class TextEncoder {
  encode(text: string): Uint8Array;
  encodeInto(text: string, bytes: Uint8Array): { readonly read: number; readonly written: number };
}

const encoder = new TextEncoder();

/** Allocating the bytes of a text takes longer than encoding it. Most appends fit. */
const scratch = new Uint8Array(272 * 1_024);

/** Returns bytes that begin with the text, until the next call; `null` if it is not ASCII. */
export function asciiViewOf(text: string): Uint8Array | null {
  const bytes = text.length <= scratch.length ? scratch : new Uint8Array(text.length);
  const { read, written } = encoder.encodeInto(text, bytes);
  return read === text.length && written === read ? bytes : null;
}

/** Returns the text's bytes for the caller to keep. */
export function bytesOfText(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Whether all characters are ASCII. */
export function isAscii(text: string): boolean {
  return text.length < 256 ? !/[\u0080-\uffff]/.test(text) : asciiViewOf(text) !== null;
}
