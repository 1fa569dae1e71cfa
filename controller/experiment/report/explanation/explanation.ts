/** Explains how a run failed: its wrong answer, or else its broken invariant, or else its missing recovery. */

import { formatDurationUs } from "../../../../sim/kernel/duration.ts";
import type { FailureExplanation } from "../../../base/failure-explanation.ts";
import { invariantInWords } from "../../../base/failure-explanation-words.ts";
import { seconds } from "../../../base/words.ts";
import { wrongAnswerOf } from "../../../check/wrong-answer/wrong-answer.ts";
import type { ConcludedRun } from "../../analysis/conclude.ts";
import { causeOf } from "./cause.ts";

/** `null` if the run did not fail in one of these ways. */
export function explanationOf(concluded: ConcludedRun): FailureExplanation | null {
  const { history, check, run, brokenRule } = concluded;
  const answer = wrongAnswerOf(history, check);
  if (answer !== null) {
    const { observed, impossible } = answer;
    const cause = causeOf(concluded, observed.atUs ?? run.durationUs, answer);
    return { kind: "wrong answer", observed, impossible, cause };
  }
  const danger = brokenRule?.decision
    ? ` The danger: ${brokenRule.consequence.replace(/^./, (first) => first.toLowerCase())}`
    : "";
  if (run.violation !== null) {
    const { atUs, board, invariant, detail } = run.violation;
    const unnoticed = check.verdict === "valid" ? "No client got a wrong answer, but at" : "At";
    return {
      kind: "broken invariant",
      observed: { atUs, text: `${unnoticed} ${seconds(atUs)} a check failed on ${board}: ${closed(detail)}` },
      impossible: { atUs, text: `This must hold at every moment: “${invariantInWords(invariant)}”.${danger}` },
      cause: causeOf(concluded, atUs, null),
    };
  }
  if (run.liveness === null) return null;
  const { demand, withinUs, detail } = run.liveness;
  const atUs = run.durationUs;
  return {
    kind: "no recovery",
    observed: { atUs, text: `The bench was healed, but by ${seconds(atUs)} it had not recovered: ${closed(detail)}` },
    impossible: { atUs, text: `This must hold within ${formatDurationUs(withinUs)} of healing: “${demand}”.${danger}` },
    cause: causeOf(concluded, atUs, null),
  };
}

function closed(text: string): string {
  return text.endsWith(".") ? text : `${text}.`;
}
