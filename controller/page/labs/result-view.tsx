/** The result for the current code: the checks that pass, or the smallest failure with its hints. */

import { count } from "../../base/words.ts";
import { stepsAfter, titleOf } from "../../labs/course/course.ts";
import type { Grade } from "../../labs/grade.ts";
import { links } from "../links.ts";
import { coursePath } from "../tab/page-course.ts";
import type { Attempt } from "./attempt.ts";
import { FailureView, Place } from "./failure-view.tsx";
import { Figures } from "./figure-view.tsx";
import { Markdown } from "./markdown.tsx";
import type { TabLab } from "./tab-lab.ts";

type ResultViewProps = {
  readonly attempt: Attempt;
  readonly onPlace: (line: number) => void;
};

export function ResultView({ attempt, onPlace }: ResultViewProps) {
  const result = attempt.result.value;
  if (result === null) return null;
  if ("problem" in result) {
    if (result.place === null) return null;
    return (
      <p>
        Look at <Place place={result.place} onPlace={onPlace} />.
      </p>
    );
  }
  const { results, failure } = result;
  const { lab } = attempt;
  const failed = lab.checks.find(({ check }) => check === failure?.check);
  return (
    <>
      <Promises checks={lab.checks} results={results} />
      {failure === null || failed === undefined ? (
        <Passed lab={lab} results={results} seeds={attempt.seeds.value} />
      ) : (
        <>
          <h2>
            {failed.name}: {failure.promise ?? failed.promise}
          </h2>
          <p class="small">{failure.found}</p>
          <FailureView failure={failure} onPlace={onPlace} />
          <Hints attempt={attempt} />
        </>
      )}
    </>
  );
}

/** The checks in their order, each with its result. */
function Promises({ checks, results }: { readonly checks: TabLab["checks"]; readonly results: Grade["results"] }) {
  return (
    <ul class="promises">
      {checks.map(({ check, name }) => {
        const isPassed = results.find((each) => each.check === check)?.isPassed;
        const [mark, text] =
          isPassed === undefined ? ["·", "not tried yet"] : isPassed ? ["✓", "holds"] : ["✕", "fails"];
        return (
          <li key={check} class={isPassed === false ? "fails" : ""}>
            <span role="img" aria-label={text}>
              {mark}
            </span>{" "}
            {name}
          </li>
        );
      })}
    </ul>
  );
}

function Hints({ attempt }: { readonly attempt: Attempt }) {
  const { hints } = attempt;
  const shown = attempt.hintsShown.value;
  return (
    <div class="hints" aria-live="polite">
      {hints.slice(0, shown).map((hint, at) => (
        <Markdown key={at} text={hint} />
      ))}
      {shown < hints.length && (
        <button
          type="button"
          class="quiet"
          onClick={() => {
            attempt.hintsShown.value += 1;
          }}
        >
          a hint ({shown + 1} of {hints.length})
        </button>
      )}
    </div>
  );
}

type PassedProps = {
  readonly lab: TabLab;
  readonly results: Grade["results"];
  /** The larger random cases that the code has passed as well. */
  readonly seeds: number;
};

function Passed({ lab, results, seeds }: PassedProps) {
  const [next] = stepsAfter(coursePath, lab.number);
  return (
    <>
      <h2>✓ Passed</h2>
      <ul class="small">
        {results.map(({ check, summary }) => (
          <li key={check}>
            {lab.checks.find((each) => each.check === check)?.name}: {summary}
          </li>
        ))}
        {seeds > 0 && <li>It also holds in {count(seeds, "larger random case")}.</li>}
      </ul>
      <Figures figures={results.flatMap(({ figures = [] }) => figures)} />
      <Markdown text={lab.end} />
      <p>
        <a href={`${next?.lab === undefined ? "index.html" : ""}${next?.address ?? links.start}`}>
          {next === undefined ? "Back to the course" : `Next: ${titleOf(next)}`}
        </a>
      </p>
      <details>
        <summary>All hints</summary>
        {lab.checks.flatMap(({ check, hints }) =>
          hints.map((hint, at) => <Markdown key={`${check} ${at}`} text={hint} />),
        )}
      </details>
    </>
  );
}
