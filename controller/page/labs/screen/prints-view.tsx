/** What a learner's code printed in a run, grouped by step. */

import type { ComponentChildren } from "preact";
import { count } from "../../../base/words.ts";
import type { LabFailure } from "../../../course/grade.ts";
import type { Print } from "../../../course/trace/trace.ts";

type PrintsViewProps = {
  readonly failure: LabFailure;
  /** The button that shows the step of a print in the replay, if there is one. */
  readonly buttonOf: (print: Print) => ComponentChildren;
};

/** Empty if the code printed nothing. */
export function PrintsView({ failure: { prints, earlierPrints = 0 }, buttonOf }: PrintsViewProps) {
  if (prints.length === 0) return null;
  return (
    <div class="prints">
      <h3>Your code printed in this run{earlierPrints > 0 && `, after ${count(earlierPrints, "earlier line")}`}</h3>
      {prints.map((print, at) => (
        <div key={at}>
          {print.stepNumber !== prints[at - 1]?.stepNumber && (
            <p class="small">
              <b>{print.node}</b> {print.step} {buttonOf(print)}
            </p>
          )}
          <pre>{print.text}</pre>
        </div>
      ))}
    </div>
  );
}
