/** The result in a few words, and the checks with their ticks. */

import type { Grade } from "../../../course/grade.ts";
import type { Attempt } from "../attempt.ts";
import { isStartOf } from "../store/code.ts";

const signs = {
  holds: ["✓", "holds"],
  held: ["✓", "held before this change"],
  fails: ["✕", "fails"],
  failed: ["✕", "failed before this change"],
  untried: ["·", "not tried yet"],
} as const;

/** Ticks and crosses stay while the code is checked or does not run, but lose their colour. */
export function Verdict({ attempt }: { readonly attempt: Attempt }) {
  const { checks } = attempt.lab;
  const [kind, words] = verdictOf(attempt);
  const grade = attempt.grade.value;
  const isCurrent = grade === attempt.result.value && !attempt.isChecking.value;
  const hasChoice =
    isCurrent && attempt.isPassed && checks.length > 1 && attempt.player.trace.value?.play !== undefined;
  const failedAt = checks.findIndex(({ check }) => check === grade?.failure?.check);
  return (
    <div class={`lab-verdict ${kind}`}>
      <h2 aria-live="polite">{words}</h2>
      <ul class="stages">
        {checks.map(({ check, name, promise }, at) => {
          const result = grade?.results.find((each) => each.check === check);
          const state = stateOf(result, isCurrent, at < failedAt);
          const [sign, label] = signs[state];
          return (
            <li key={check} class={state} title={promise}>
              <span role="img" aria-label={label}>
                {sign}
              </span>{" "}
              {hasChoice ? (
                <button
                  type="button"
                  aria-pressed={check === attempt.chosenCheck.value}
                  onClick={() => void attempt.choose(check)}
                >
                  {name}
                </button>
              ) : (
                name
              )}
            </li>
          );
        })}
      </ul>
    </div>
  );
}

/** The check that failed last time runs first. Those before it have no result yet, but held then. */
function stateOf(result: Grade["results"][number] | undefined, isCurrent: boolean, isBeforeFailure: boolean) {
  if (result === undefined) return isBeforeFailure ? "held" : "untried";
  if (!result.isPassed) return isCurrent ? "fails" : "failed";
  return isCurrent ? "holds" : "held";
}

function verdictOf({ lab, source, isPassed, isChecking, progress, fault, result: { value: result } }: Attempt) {
  if (fault.value !== null) return ["", "Not checked"];
  if (result === null || isChecking.value) return ["", "Checking"];
  if ("problem" in result) return ["", "Does not run"];
  if (isPassed) return ["passes", "Passed"];
  if (isStartOf(lab, source)) return ["", "Your turn"];
  const held = result.results.filter((each) => each.isPassed).length;
  if (held === 0) return ["", progress.value === null ? "Fails" : "Fails, and still checking"];
  return ["", `${held} of ${lab.checks.length} guarantees ${held === 1 ? "holds" : "hold"}`];
}
