/** What a lab says about a run that is taken over. */

import type { Grade } from "../../../course/grade.ts";
import type { LabDescription } from "../../../course/lab.ts";
import type { Trace } from "../../../course/trace/trace.ts";
import type { Origin } from "../player.ts";

type PlayedWords = { readonly kind: "plain" | "waits" | "fails"; readonly text: string; readonly advice?: string };

/** The lab's checks, the one that the run comes from, and the grade of the code; `null` while the checks run. */
type Grading = Pick<LabDescription, "checks"> & { readonly origin: Origin | null; readonly grade: Grade | null };

const onlySafety = "While you play, only wrong results are reported, not a run that is stuck.";

/** Such a run is not judged for progress, and may differ from the one that failed. So only the grade can call code fixed. */
export function playedWords({ problem, skipped }: Pick<Trace, "problem" | "skipped">, grading: Grading): PlayedWords {
  const change = skipped && `after step ${skipped.step + 1} this is a different run: ${skipped.text}`;
  if (problem !== undefined) {
    const fix = "Edit your code to try a fix on this very run, or press Undo to act before it fails.";
    return { kind: "fails", text: problem, advice: change ? `Since your edit, ${change}` : fix };
  }
  const { checks, origin, grade } = grading;
  if (grade === null) return { kind: "waits", text: `You are in control, and ${change ?? "the checks are running."}` };
  const { results, failure } = grade;
  const nameOf = (name: string | undefined) => `"${checks.find(({ check }) => check === name)?.name}"`;
  const ending = change ? `, and ${change}` : ".";
  if (origin?.wasFailure && results.some(({ check, isPassed }) => isPassed && check === origin.check)) {
    const text = `You are in control, and the fix holds: your code passes ${nameOf(origin.check)}${ending}`;
    const next = failure && `Your next task is ${nameOf(failure.check)}. Leave this run to see why that check fails.`;
    return { kind: "plain", text, ...(next && { advice: next }) };
  }
  if (failure === null) {
    const text = `You are in control, and ${change ?? "playing never changes that your code has passed."}`;
    return { kind: "plain", text };
  }
  const isSame = origin === null || (origin.wasFailure && origin.check === failure.check);
  const verdict = isSame ? "still fails in the check's own run" : `fails the check ${nameOf(failure.check)}`;
  return {
    kind: "plain",
    text: `You are in control, but your code ${verdict}${ending}`,
    advice: `${failure.problem} ${onlySafety}`,
  };
}
