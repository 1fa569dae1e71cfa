/** What a lab says about a run that is taken over. */

import type { Trace } from "../../../course/trace/trace.ts";

/** The state of the grading: its problem, or `null` if the code has passed, or `undefined` while the checks run. */
type Graded = string | null | undefined;

/** Such a run is not judged for progress, and may differ from the one that failed. So only the grade can call code fixed. */
export function playedWords({ problem, skipped }: Pick<Trace, "problem" | "skipped">, graded: Graded) {
  const change = skipped && `After step ${skipped.step + 1}, this is a different run: ${skipped.text}`;
  if (problem !== undefined) {
    const advice = change ?? "Edit your code to try a fix on this very run, or press Undo to act before it fails.";
    return { kind: "fails", text: problem, advice } as const;
  }
  const advice = change ?? "While you play, only wrong results are reported, not a run that is stuck.";
  if (graded === undefined)
    return { kind: "waits", text: "You are in control. The checks are running.", advice } as const;
  const text =
    graded === null
      ? "You are in control: click a cable, or use the buttons below. Your code has passed, and playing never changes that."
      : `You are in control. Your code still fails in the check's own run. ${graded.split(/(?<=\.)\s/)[0]}`;
  return { kind: "plain", text, advice } as const;
}
