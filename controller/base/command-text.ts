/** Commands in hints and stored runs, which the user may copy into a shell. */

import { printable, shellWord } from "../../device/printable.ts";

/** Joins the words of a command, each quoted as the platform's shell needs it. */
export function commandText(words: readonly string[], platform: string = process.platform): string {
  return words.map(platform === "win32" ? windowsWord : shellWord).join(" ");
}

function windowsWord(word: string): string {
  return /^[\w./:\\@=-]+$/.test(word) ? word : `"${printable(word).replaceAll('"', '""')}"`;
}
