/** The words that all kinds of replay share. */

import { painter } from "../base/paint.ts";
import type { Stream } from "../base/shell.ts";
import type { Difference } from "../runs/comparison.ts";

/** Whether a repetition is the same as the stored run, as the first words of the output. */
export function comparisonWord(isSame: boolean, { isColoured }: Stream): string {
  const paint = painter(isColoured);
  return paint("bold", isSame ? paint("green", "THE SAME") : paint("red", "DIFFERENT"));
}

/** The place of a difference and both of its sides, and an empty line. */
export function differenceText({ file, line, kept, now }: Difference): string {
  const sides = `  kept  ${kept ?? "(the file ends here)"}\n  now   ${now ?? "(the run ends here)"}`;
  return `The first difference is in line ${line} of ${file}:\n${sides}\n\n`;
}
