/** A failure: its picture, its steps with the learner's lines, and what the code printed. */

import type { LabFailure } from "../../labs/grade.ts";
import { drawingSvg } from "../../report/labs/drawing-svg.ts";
import { Figures, Picture } from "./figure-view.tsx";

type FailureViewProps = {
  readonly failure: LabFailure;
  /** Goes to a line of the learner's file; `null` if that is not shown. */
  readonly onPlace: ((line: number) => void) | null;
};

/** Longer stories are truncated. */
const sentencesMax = 24;

export function FailureView({ failure: { figures, drawing, story, rule, prints }, onPlace }: FailureViewProps) {
  return (
    <>
      <Figures figures={figures} />
      {drawing !== undefined && (
        <Picture>
          {/* `drawingSvg` escapes what comes from the learner's code. */}
          <div dangerouslySetInnerHTML={{ __html: drawingSvg(drawing).text }} />
        </Picture>
      )}
      <ol class="steps">
        {story.slice(0, sentencesMax).map(({ text, place }, at) => (
          <li key={at}>
            {text} {place !== null && onPlace !== null && <Place place={place} onPlace={onPlace} />}
          </li>
        ))}
        {story.length > sentencesMax && <li>…</li>}
      </ol>
      {rule !== undefined && <p>Check this rule. {rule}</p>}
      {prints.length > 0 && (
        <>
          <h3>Your code printed in this run</h3>
          <pre>{prints.join("\n")}</pre>
        </>
      )}
    </>
  );
}

type PlaceProps = { readonly place: string; readonly onPlace: (line: number) => void };

/** A line of the learner's file. A click shows it. */
export function Place({ place, onPlace }: PlaceProps) {
  return (
    <button type="button" class="quiet" onClick={() => onPlace(lineOf(place))}>
      line {lineOf(place)}
    </button>
  );
}

/** The line of a place such as `tell.ts:12`. */
export function lineOf(place: string): number {
  return Number(place.split(":").at(-1));
}
