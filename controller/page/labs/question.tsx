/** The question of a lab. What happens is shown only after the learner has predicted it. */

import type { LabFailure } from "../../course/grade.ts";
import type { Trace } from "../../course/trace/trace.ts";
import { noTrace, useCursor } from "../run/cursor.ts";
import { ExampleRun } from "../run/run-panes.tsx";
import type { Attempt } from "./attempt.ts";
import { EarlyNote } from "./earlier-steps.tsx";
import { Markdown } from "./markdown.tsx";
import { FailureDetails } from "./screen/failure-details.tsx";

/** Without `hasCode`, the code and its task belong to the next step of the course. */
type QuestionProps = { readonly attempt: Attempt; readonly hasCode: boolean };

export function Question({ attempt, hasCode }: QuestionProps) {
  const { lab } = attempt;
  const { text, choices } = lab.question;
  const example = attempt.example.value;
  const isPredicted = attempt.prediction.value !== null;
  return (
    <main class="lab question">
      <section class="left" aria-label="The question">
        {hasCode && <EarlyNote attempt={attempt} />}
        <Markdown text={text} />
        {!isPredicted && (
          <fieldset>
            <legend>What do you think? Your prediction is not graded.</legend>
            {Object.entries(choices).map(([key, choice]) => (
              <button key={key} type="button" onClick={() => attempt.predict(key)}>
                {choice}
              </button>
            ))}
          </fieldset>
        )}
        <div aria-live="polite">{isPredicted && <Answer attempt={attempt} hasCode={hasCode} />}</div>
      </section>
      <section class="right" aria-label="What happens">
        <h2>What happens</h2>
        {!isPredicted && <p>First predict. Then you see here what happens.</p>}
        {isPredicted && example !== null && <Example failure={example} trace={attempt.exampleTrace.value ?? noTrace} />}
      </section>
      {isPredicted && hasCode && (
        <section class="assignment" aria-label="The task">
          <h2>The lab</h2>
          <Markdown text={lab.task} withoutTitle />
        </section>
      )}
    </main>
  );
}

/** The run that answers the question. It plays at once. */
function Example({ failure, trace }: { readonly failure: LabFailure; readonly trace: Trace }) {
  const cursor = useCursor(trace, true);
  return (
    <>
      <ExampleRun cursor={cursor} />
      <div class="run-details">
        <FailureDetails failure={failure} cursor={cursor} />
      </div>
    </>
  );
}

/** The prediction, and what happened. */
function Answer({ attempt, hasCode }: QuestionProps) {
  const { choices, answer } = attempt.lab.question;
  const example = attempt.example.value;
  const fault = attempt.fault.value;
  return (
    <>
      <p>
        You predicted: <strong>{choices[attempt.prediction.value ?? ""]}</strong>
      </p>
      {example === null ? (
        <p>
          {fault === null ? "Running …" : `Adrift could not run the example. Reload the page to try again. ${fault}`}
        </p>
      ) : (
        <>
          <Markdown text={`**The answer to the question:** ${answer}`} />
          {hasCode && (
            <p class="buttons">
              <button type="button" onClick={() => attempt.begin()}>
                Change the code
              </button>
            </p>
          )}
        </>
      )}
    </>
  );
}
