/** What a lab says about a run that is taken over. */

import type { Trace } from "../../../course/trace/trace.ts";

/** The state of the grading: its problem, or `null` if the code has passed, or `undefined` while the checks run. */
type Graded = string | null | undefined;

type PlayedWords = { readonly kind: "plain" | "waits" | "fails"; readonly text: string; readonly advice?: string };

const onlySafety = "While you play, only wrong results are reported, not a run that is stuck.";

/** Such a run is not judged for progress, and may differ from the one that failed. So only the grade can call code fixed. */
export function playedWords({ problem, skipped }: Pick<Trace, "problem" | "skipped">, graded: Graded): PlayedWords {
  const change = skipped && `after step ${skipped.step + 1} this is a different run: ${skipped.text}`;
  if (problem !== undefined) {
    const fix = "Edit your code to try a fix on this very run, or press Undo to act before it fails.";
    return { kind: "fails", text: problem, advice: change ? `Since your edit, ${change}` : fix };
  }
  if (graded === undefined)
    return { kind: "waits", text: `You are in control, and ${change ?? "the checks are running."}` };
  if (graded === null) {
    return {
      kind: "plain",
      text: `You are in control, and ${change ?? "playing never changes that your code has passed."}`,
    };
  }
  const text = `You are in control, but your code still fails in the check's own run${change ? `, and ${change}` : "."}`;
  return { kind: "plain", text, advice: `${graded} ${onlySafety}` };
}
