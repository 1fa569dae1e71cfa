/** The result for the current code: the checks that pass, or the smallest failure. */

import { useErrorBoundary } from "preact/hooks";
import { count } from "../../base/words.ts";
import type { Grade } from "../../labs/grade.ts";
import { type Attempt, problemOf, stopPlaceOf } from "./attempt.ts";
import { Figures } from "./figure-view.tsx";
import { Markdown, withCode } from "./markdown.tsx";
import { Place, RunView } from "./run-view.tsx";
import { isStartOf } from "./store/code.ts";
import type { TabLab } from "./tab-lab.ts";

type ResultViewProps = {
  readonly attempt: Attempt;
  readonly onPlace: (line: number) => void;
};

const aboutSurprises =
  "A surprise is a late or lost message, a crash or a restart. The check runs your code many times, with other surprises each time.";

/** The result in a few words. Each kind has its own colour and sign. */
function verdictOf({ lab, source, isPassed, isChecking, fault, result: { value: result } }: Attempt) {
  if (fault.value !== null) return ["stops", "!", "Not checked"];
  if (result === null || isChecking.value) return ["", "…", "Checking"];
  if ("problem" in result) return ["stops", "!", "Does not run"];
  if (isPassed) return ["passes", "✓", "Passed"];
  if (isStartOf(lab, source)) return ["", "›", "Your turn"];
  const held = result.results.filter((each) => each.isPassed).length;
  if (held === 0) return ["fails", "✕", "Fails"];
  return ["fails", "✕", `${held} of ${lab.checks.length} guarantees ${held === 1 ? "holds" : "hold"}`];
}

export function Verdict({ attempt }: { readonly attempt: Attempt }) {
  const [{ lab }, result] = [attempt, attempt.isChecking.value ? null : attempt.result.value];
  const [kind, sign, words] = verdictOf(attempt);
  return (
    <div class={`lab-verdict ${kind}`}>
      <i aria-hidden="true">{sign}</i>
      <h2 aria-live="polite">{words}</h2>
      {result !== null && "results" in result && <Promises checks={lab.checks} grade={result} />}
    </div>
  );
}

export function ResultView({ attempt, onPlace }: ResultViewProps) {
  const [{ lab }, result, trace] = [attempt, attempt.result.value, attempt.player.trace.value];
  useErrorBoundary((error) => attempt.showFault(error));
  if (attempt.fault.value !== null) {
    return (
      <p class="problem" role="status">
        {`Adrift could not check this code. Your next change is checked again.\n${attempt.fault.value}`}
      </p>
    );
  }
  if (result === null) return null;
  const place = stopPlaceOf(result);
  const problem = (
    <p class="problem" role="status">
      {withCode(problemOf(result) ?? "Your code does all that this lab asks for.")}{" "}
      {adviceFor(problemOf(result) ?? "", lab)} {place !== null && <Place place={place} onPlace={onPlace} />}
    </p>
  );
  if ("problem" in result) return problem;
  const { results, failure } = result;
  const failed = lab.checks.find(({ check }) => check === failure?.check);
  return (
    <>
      {problem}
      {failure !== null && (
        <p class="small">
          The guarantee "{failed?.name}": {failure.promise ?? failed?.promise}.
        </p>
      )}
      {/* The run appears in one piece, so that its table pushes nothing away. */}
      {trace !== undefined && <RunView failure={failure} trace={trace} onPlace={onPlace} />}
      {failure === null ? (
        <Passed lab={lab} results={results} seeds={attempt.seeds.value} />
      ) : (
        <p class="small" hidden={trace === undefined}>
          This run: {failure.found}. {failure.found.includes("surprise") && aboutSurprises}
        </p>
      )}
    </>
  );
}

/** Explains where to get a tool of the lab that the code uses as an unknown variable. */
function adviceFor(problem: string, { task, start }: TabLab): string | undefined {
  // The second wording is Safari's.
  const name = /\w+(?= is not defined)|(?<=find variable: )\w+/.exec(problem)?.[0];
  if (name === undefined) return undefined;
  if (task.includes(`yield ${name}(`)) return `\nAdd it to your function's parameters: { …, ${name} }: Memory.`;
  const tool = new RegExp(`\\b(node|bench)\\.${name}\\b`).exec(task + start)?.[0];
  return tool && `\nDo you mean ${tool}?`;
}

/** The checks in their order, each with its result. */
function Promises({ checks, grade }: { readonly checks: TabLab["checks"]; readonly grade: Grade }) {
  const failedAt = checks.findIndex(({ check }) => check === grade.failure?.check);
  return (
    <ul class="promises">
      {checks.map(({ check, name }, at) => {
        const isPassed = grade.results.find((each) => each.check === check)?.isPassed;
        const unknown = at < failedAt ? ["…", "being checked"] : ["·", "not tried yet"];
        const [mark, text] = isPassed === undefined ? unknown : isPassed ? ["✓", "holds"] : ["✕", "fails"];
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

type PassedProps = {
  readonly lab: TabLab;
  readonly results: Grade["results"];
  /** The larger random cases that the code has passed as well. */
  readonly seeds: number;
};

function Passed({ lab, results, seeds }: PassedProps) {
  return (
    <>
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
      <details>
        <summary>All hints</summary>
        {lab.checks.flatMap(({ check, hints }) =>
          hints.map((hint, at) => <Markdown key={`${check} ${at}`} text={hint} />),
        )}
      </details>
    </>
  );
}
