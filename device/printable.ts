/** Makes visible what a terminal would interpret: control characters, line separators and changes of text direction. */

/** Matches each such character. */
export const controls = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

/** Text for one line, with these characters escaped as in JSON (`\u001b`). JSON on one line keeps its value. */
export function printable(text: string): string {
  return text.replace(controls, escaped);
}

/** Like `printable`, but keeps line breaks and tabs. Any JSON keeps its value. */
export function printableLines(text: string): string {
  return text.replaceAll("\r\n", "\n").replace(controls, (one) => (one === "\n" || one === "\t" ? one : escaped(one)));
}

/** A word as it is typed in a POSIX shell: with quotes if it needs them. */
export function shellWord(word: string): string {
  if (/^[\p{L}\p{N}_./@:,+%-][\p{L}\p{N}_./@:,+%=-]*$/u.test(word)) return word;
  if (printable(word) === word) return `'${word.replaceAll("'", "'\\''")}'`;
  return `$'${printable(word.replaceAll(/['\\]/g, "\\$&"))}'`;
}

/** A character as JSON escapes it: `\u00e9`. */
export function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
