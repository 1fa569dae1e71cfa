/** Finds options of `adrift test` among the arguments of a node, where they have no effect. */

import { UserError } from "../../base/shell.ts";

/** Hyphens, dashes and minus signs, including the soft hyphen. */
const dashes = /[\p{Pd}\u2212\u00ad]+/gu;

/**
 * Refuses options that were copied with a long dash, and returns a warning for each that stands after `--`. The latter may be
 * meant for the node.
 *
 * @param flags The command's options, such as `-w` and `--nemesis`.
 * @throws {UserError} for an option with a long dash
 */
export function checkStrayOptions(words: readonly string[], flags: readonly string[]): readonly string[] {
  const warnings: string[] = [];
  for (const word of words) {
    const [name = ""] = word.split("=");
    const plain = name.replaceAll(dashes, "-");
    const meant = ["--", ...flags].find((flag) => flag.replace("--", "-") === plain);
    if (meant === undefined) continue;
    const dash = [...name].find((character) => character > "~");
    if (dash !== undefined) {
      const code = dash.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0");
      throw new UserError(
        `"${name}" has the dash U+${code}, as web pages print it, so it would be passed to your program. Type it as ${meant}.`,
      );
    }
    if (name === meant && /^--./.test(name)) {
      warnings.push(`${name} comes after --, so it is passed to your program. If it is for Adrift, put it before --.`);
    }
  }
  return warnings;
}
