/** Chooses the hints for a failure: first the one for a common mistake, then those of the check. */

import type { LabFailure } from "./grade.ts";
import type { LabDescription } from "./lab.ts";

/** A hint. Its name is the name of a common mistake, or a number starting at 1. */
export type Hint = { readonly name: string; readonly text: string };

/** The hints for a failure of the code `source`, in the order in which to show them. */
export function hintsFor(lab: LabDescription, failure: LabFailure, source: string): readonly Hint[] {
  const check = lab.checks.find((each) => each.check === failure.check);
  if (check === undefined) return [];
  const usual = check.hints.map((text, place) => ({ name: String(place + 1), text }));
  // A story that an error has cut short matches the patterns of common mistakes only by chance.
  if (failure.story.at(-1)?.isStop === true) return usual;
  const story = [...failure.picture, ...failure.story.map(({ text }) => text), failure.problem].join("\n");
  const mistakes = Object.entries({ ...check.mistakes, ...lab.mistakes }).filter(
    ([, { when, code = "" }]) => new RegExp(when).test(story) && new RegExp(code).test(source),
  );
  return [...mistakes.map(([name, { hint }]) => ({ name, text: hint })), ...usual];
}
