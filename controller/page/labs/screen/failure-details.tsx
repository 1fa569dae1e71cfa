/** A failure as the check reports it: its story, clues, figures and printed lines. */

import { count } from "../../../base/words.ts";
import { cluesOf } from "../../../course/check.ts";
import { shortenStory } from "../../../course/diagnosis/shorten-story.ts";
import type { LabFailure } from "../../../course/grade.ts";
import type { Print, TraceStep } from "../../../course/trace/trace.ts";
import { type Cursor, hasNodes } from "../../run/cursor.ts";
import { Place } from "../../run/place.tsx";
import { AlignedLogs, Figures, Picture } from "../figure-view.tsx";
import { withCode } from "../markdown.tsx";
import { drawingSvg } from "./drawing-svg.ts";
import { PrintsView } from "./prints-view.tsx";

type FailureDetailsProps = { readonly failure: LabFailure; readonly cursor: Cursor };

/** Its sentences link to their steps, and to the learner's lines. */
export function FailureDetails({ failure, cursor: { trace, at, go } }: FailureDetailsProps) {
  const { figures, drawing, story } = failure;
  const { steps, frames } = trace;
  const show = (step: TraceStep): void => {
    go(steps.indexOf(step));
    document.querySelector(".run-panes")?.scrollIntoView({ block: "nearest" });
  };
  const buttonOf = (step: TraceStep | undefined) =>
    step && (
      <button type="button" class="quiet" onClick={() => show(step)}>
        show
      </button>
    );
  const stepOf = ({ stepNumber, text }: Print) =>
    steps.find(({ prints }) => prints?.some((print) => print.stepNumber === stepNumber && print.text === text));
  const sentences = shortenStory(story).map((row) => {
    if ("leftOut" in row) return <li>… {count(row.leftOut, "more step")}</li>;
    const repetition = story.slice(0, row.number - 1).filter(({ text }) => text === row.text).length;
    const step = steps.filter((each) => shows(each, row.text))[repetition];
    return (
      <li value={row.number} aria-current={step !== undefined && step === steps[at] && "step"}>
        {withCode(row.text)} {buttonOf(step)} <Place place={row.place} />
      </li>
    );
  });
  return (
    <>
      {frames.length > 0 ? <AlignedLogs frames={frames} /> : <ol class="steps">{sentences}</ol>}
      {cluesOf(failure).map((clue) => (
        <div key={clue.title} class="clue small">
          <b>{clue.title}</b>
          <ul>
            {clue.steps.map(({ text, place }, index) => (
              <li key={index}>
                {withCode(text)} <Place place={place} />
              </li>
            ))}
          </ul>
        </div>
      ))}
      {/* A table without headings repeats the panels. */}
      <Figures
        figures={figures?.filter((each) => steps.length === 0 || each.kind !== "table" || each.headings !== null)}
      />
      {drawing !== undefined && !hasNodes(trace) && (
        <Picture>
          {/* `drawingSvg` escapes what comes from the learner's code. */}
          <div dangerouslySetInnerHTML={{ __html: drawingSvg(drawing).text }} />
        </Picture>
      )}
      <PrintsView failure={failure} buttonOf={(print) => buttonOf(stepOf(print))} />
    </>
  );
}

/** Whether a step has a sentence of the story, which may begin with its time in hundredths of a second. */
function shows({ text, notes = [], atUs = 0 }: TraceStep, sentence: string): boolean {
  const [, seconds, rest = sentence] = /^([\d.]+)\ss: (.*)/.exec(sentence) ?? [];
  const own = [text, ...notes];
  return own.includes(sentence) || (own.includes(rest) && Math.abs(atUs - 1e6 * Number(seconds)) <= 10_000);
}
