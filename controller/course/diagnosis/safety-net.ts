/** Makes a failure of each error that escapes a check, so that no learner's code ends the lab. */

import type { Json } from "../../../device/json.ts";
import { type Check, type Failure, type Outcome, outcomeOf, withCasesOf } from "../check.ts";
import { recordingOf } from "../scenes/tracing.ts";
import { errorText, type Learner, LearnerMistake, stopOf } from "../script/learner.ts";

/** The case of such a failure is unknown, so all is repeated that was under way: the search, or a seed. */
type Again = { readonly escapedFrom: "search" | number };

/** The same check, which never throws. */
export function withSafetyNet(check: Check): Check {
  function search(learner: Learner): Outcome {
    try {
      return check.search(learner);
    } catch (error) {
      return outcomeOf(failureOf(learner, error, { escapedFrom: "search" }));
    }
  }
  function trySeed(learner: Learner, seed: number): Failure | null {
    try {
      return check.trySeed?.(learner, seed) ?? null;
    } catch (error) {
      return failureOf(learner, error, { escapedFrom: seed });
    }
  }
  function repeatEscaped(learner: Learner, again: Json): Failure | null {
    const { escapedFrom } = again as Again;
    return escapedFrom === "search" ? search(learner).failure : trySeed(learner, escapedFrom);
  }
  const { repeat, runAgain = repeat } = check;
  const safe = {
    ...check,
    search,
    ...(check.trySeed && { trySeed }),
    repeat: orNull(repeat),
    runAgain: orNull(runAgain),
  };
  return withCasesOf(safe, "escapedFrom", { repeat: repeatEscaped });
}

/** A stored case may be damaged. If the code is at fault, the search meets the error again. */
function orNull<Result>(repeat: (learner: Learner, again: Json) => Result) {
  return (learner: Learner, again: Json) => {
    try {
      return repeat(learner, again);
    } catch {
      return null;
    }
  };
}

function failureOf(learner: Learner, error: unknown, again: Again): Failure {
  const { problem, sentence } = stopOf(learner, error);
  const recording = recordingOf(learner, [learner.journal.step.node]);
  recording?.tell(sentence.text, [], sentence.place);
  const failure = {
    problem,
    found: "in the first run that gets this far",
    picture: [],
    story: [sentence],
    recording,
    again,
  };
  if (sentence.place !== null || error instanceof LearnerMistake || !(error instanceof Error)) return failure;
  const unexplained =
    `The check could not go on: ${errorText(error)}. Compare what your code returns and sends with the task. ` +
    "If that is right, this is an error in Adrift: please report it with your file.";
  return { ...failure, problem: unexplained, isUnexplained: true };
}
