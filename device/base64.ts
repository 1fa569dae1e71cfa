/** Checks base64, for bytes in the log. */

const pattern = /^[A-Za-z0-9+/]*={0,2}$/;

/** Whether a text is base64 with padding and without spaces, so that its length gives the number of bytes. */
export function isBase64(text: string): boolean {
  return text.length % 4 === 0 && pattern.test(text);
}
