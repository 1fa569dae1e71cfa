/** Makes the editor follow the step that is shown. */

import { useEffect } from "preact/hooks";
import { failureIn } from "../../../course/session.ts";
import type { TraceStep } from "../../../course/trace/trace.ts";
import { type Cursor, hasNodes } from "../../run/cursor.ts";
import { fileOf, lineOf } from "../../run/place.tsx";
import type { Attempt } from "../attempt.ts";
import { isStartOf } from "../store/code.ts";
import type { LabEditor, RunMarks } from "../tools.ts";

/** Marks the code that ran, and scrolls to it. The lines of a stale run may have moved, so it gets no marks. */
export function useCodeMarks(editor: LabEditor | null, attempt: Attempt, cursor: Cursor, isStale: boolean): void {
  const { trace, at, targets } = cursor;
  const step = isStale ? undefined : trace.steps[at];
  const stop = (attempt.mistake ?? (hasNodes(trace) ? null : failureIn(attempt.result.value)))?.place;
  useEffect(() => {
    const { lab, source } = attempt;
    const handler = step === undefined ? null : handlerOf(step);
    // A text below a line that is still being typed would make the code jump.
    const exception = stop ? { line: lineOf(stop), text: "" } : exceptionOf(step);
    editor?.markRun({ ...linesThatRan(step), exception });
    const isUntouched = isStartOf(lab, source) && at >= targets.last;
    const line = (isUntouched && beginningIn(source)) || (exception?.line ?? handler?.first);
    if (line !== undefined) editor?.reveal(line, exception || isUntouched ? line : handler?.last);
  }, [editor, step, stop]);
}

/** The lines of a file that ran in a step. Default: those of all files, for a program that has only one. */
export function linesThatRan(step: TraceStep | undefined, file?: string): Pick<RunMarks, "ran" | "ranPartly"> {
  const { ran = step?.place ? [step.place] : [], ranPartly = [] } = step?.turn ?? {};
  const linesOf = (places: readonly string[]) =>
    places.filter((place) => file === undefined || fileOf(place) === file).map(lineOf);
  return { ran: linesOf(ran), ranPartly: linesOf(ranPartly) };
}

/** The lines to scroll to: those of the function that decided in a step. */
export function handlerOf({ turn, place }: TraceStep): { readonly first: number; readonly last: number } | null {
  if (turn?.lines !== undefined) return { first: turn.lines[0], last: turn.lines[1] };
  return place === null ? null : { first: lineOf(place), last: lineOf(place) };
}

/** What a step threw, and where. */
export function exceptionOf(step: TraceStep | undefined): RunMarks["exception"] {
  const { node, error } = step?.turn ?? {};
  const place = error?.place ?? step?.place;
  if (!error || !place) return null;
  // A missing handler has no line, so its place is where the message was sent.
  const lead = error.isMissingHandler ? "Sent here, but" : `${node} ${error.verb ?? "threw"} here:`;
  return { line: lineOf(place), text: `${lead} ${error.text}` };
}

/** The line of the comment that marks where to begin in a long file; 0 if there is none. */
function beginningIn(source: string): number {
  return source.split("\n").findIndex((line) => line.includes("Stage 1 begins here")) + 1;
}
