/** What the learner's code does: the diagnosis, the run, and the details of the grade. */

import { useErrorBoundary, useState } from "preact/hooks";
import type { Grade } from "../../../course/grade.ts";
import { type Cursor, hasNodes, noTrace, useCursor } from "../../run/cursor.ts";
import { RunPanes } from "../../run/run-panes.tsx";
import type { Attempt } from "../attempt.ts";
import { Figures } from "../figure-view.tsx";
import type { Guide } from "../guide/guide.ts";
import { Markdown } from "../markdown.tsx";
import type { LabEditor } from "../tools.ts";
import { useCodeMarks } from "./code-marks.ts";
import { FailureDetails } from "./failure-details.tsx";
import { guaranteeOf, LabDiagnosis } from "./lab-diagnosis.tsx";

const aboutSurprises =
  "A surprise is a late or lost message, a crash or a restart. The check runs your code many times, with other surprises each time.";

type OutcomeProps = { readonly attempt: Attempt; readonly guide: Guide; readonly editor: LabEditor | null };

/** A run of nodes fills the column, and its details open in place of its pictures. Other runs have theirs below. */
export function Outcome({ attempt, guide, editor }: OutcomeProps) {
  const { player } = attempt;
  const isFaulty = attempt.fault.value !== null;
  const cursor = useCursor((!isFaulty && player.trace.value) || noTrace);
  const [isOpen, setOpen] = useState(false);
  const isStale = attempt.mistake !== null || player.mistake.value !== null;
  useErrorBoundary((error) => attempt.showFault(error));
  useCodeMarks(editor, attempt, cursor, isStale);

  const isFull = hasNodes(cursor.trace);
  const isGraded = !isFaulty && attempt.mistake === null && !player.isTakenOver.value && !attempt.isRunAhead;
  const grade = attempt.grade.value;
  const go = (to: number): void => {
    setOpen(false);
    cursor.go(to);
  };
  // The details wait for the first run, which would push them away.
  const details = isGraded && grade !== null && player.trace.value !== undefined && (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <section class="run-details" aria-label="Details" tabIndex={0}>
      <Details attempt={attempt} grade={grade} cursor={{ ...cursor, go }} />
    </section>
  );
  const more = isFull && (
    <button type="button" class="quiet more" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
      {isOpen ? "Hide the details" : "Details"}
    </button>
  );
  return (
    <>
      <LabDiagnosis attempt={attempt} guide={guide} more={more} />
      <RunPanes cursor={cursor} player={player} isStale={isStale} cover={isFull && isOpen && details} />
      {!isFaulty && player.trace.value === undefined && (
        <p class="no-run">{isStale ? "The run appears here once this error is fixed." : "Running your code…"}</p>
      )}
      {!isFull && details}
    </>
  );
}

type DetailsProps = {
  readonly attempt: Attempt;
  readonly grade: Grade;
  readonly cursor: Cursor;
};

function Details({ attempt: { lab }, grade: { results, failure }, cursor }: DetailsProps) {
  if (failure !== null) {
    return (
      <>
        <FailureDetails failure={failure} cursor={cursor} />
        <p class="small">
          {failure.rule !== undefined && guaranteeOf(failure, lab)} This run: {failure.found}.{" "}
          {failure.facts?.countsSurprises && aboutSurprises}
        </p>
      </>
    );
  }
  return (
    <>
      <ul class="small">
        {results.map(({ check, summary }) => (
          <li key={check}>
            {lab.checks.find((each) => each.check === check)?.name}: {summary}
          </li>
        ))}
      </ul>
      <Figures figures={results.flatMap(({ figures = [] }) => figures)} />
      <details>
        <summary>All hints</summary>
        {lab.checks.flatMap(({ check, hints }) =>
          hints.map((hint, at) => <Markdown key={`${check} ${at}`} text={hint} />),
        )}
      </details>
    </>
  );
}
