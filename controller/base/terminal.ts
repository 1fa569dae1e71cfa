/**
 * Keeps Adrift's own colours and cursor movement apart from foreign text. All output passes `createOutputFilter`, which escapes
 * every control character that this module has not marked.
 */

import { controls, printable, printableLines } from "../../device/printable.ts";
import type { Stream } from "./shell.ts";

/** Three private-use characters. They are random and never printed, so that no input can contain them. */
const mark = String.fromCharCode(...crypto.getRandomValues(new Uint16Array(3)).map((draw) => 0xe000 + (draw % 0x1900)));

/** Foreign prose, whose lines must not look like lines of Adrift. */
export function asOneLine(text: string): string {
  return text.replaceAll(/\r?\n\s*/g, " ");
}

/** Stored data as a command prints it: unchanged in a file or a pipe, where programs read it. */
export function asData(text: string, { isTerminal }: Stream): string {
  return isTerminal ? text : verbatim(text);
}

function verbatim(text: string): string {
  return text.replace(controls, `${mark}$&`);
}

/** Control sequences for a `Stream` that is a terminal. */
export const terminal = {
  bell: verbatim("\u0007"),
  toLineStart: verbatim("\r"),
  clearLine: verbatim("\r\u001b[2K"),
  clearRestOfLine: verbatim("\u001b[K"),
  clearRestOfScreen: verbatim("\u001b[J"),
  clearScreen: verbatim("\u001b[2J\u001b[H"),
  up: (lines: number): string => verbatim(`\u001b[${lines}A`),
  style: (code: number): string => verbatim(`\u001b[${code}m`),
} as const;

/**
 * Returns the function that turns a command's text into what leaves the process.
 *
 * Line breaks pass, so code that puts foreign text into a line calls `printable`. That is not needed for `given`, the command's
 * arguments and folder, which too many messages repeat: their line breaks are escaped here.
 */
export function createOutputFilter(given: readonly string[]): (text: string) => string {
  // Messages repeat a path in other forms, such as relative to another folder, but with the same names.
  const broken = given.flatMap((each) => each.split(/[/=]/).map((name) => name.trim())).filter(hasLineBreak);
  return (text) => {
    const joined = broken.reduce((sofar, name) => sofar.replaceAll(name, () => printable(name)), text);
    const [first = "", ...marked] = joined.split(mark);
    return printableLines(first) + marked.map((part) => part.charAt(0) + printableLines(part.slice(1))).join("");
  };
}

function hasLineBreak(text: string): boolean {
  return text.includes("\n");
}
