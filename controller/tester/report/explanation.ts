/** Explains the wrong answer of a learner's nodes. */

import { type Cause, type FailureExplanation, unknownCause } from "../../base/failure-explanation.ts";
import { seconds } from "../../base/words.ts";
import { checkHistory } from "../../check/check-events.ts";
import { historyOf } from "../../check/history/operations.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { endUsOf } from "../../check/wrong-answer/words.ts";
import { wrongAnswerOf } from "../../check/wrong-answer/wrong-answer.ts";
import { bodyText } from "../clients/body-text.ts";
import { registerHistory } from "../plan/workloads/registers.ts";
import type { ReportedRun } from "./figures.ts";

type Sentences = Pick<FailureExplanation, "observed" | "impossible">;

/** `null` unless successful calls show a broken promise. */
export function testExplanationOf(reported: ReportedRun): FailureExplanation | null {
  const { judged, result } = reported;
  const broken = judged.promises.find(({ verdict, calls }) => verdict === "invalid" && calls.some(isAnswered));
  const calls = broken?.calls.filter(isAnswered).sort((one, other) => endUsOf(one) - endUsOf(other)) ?? [];
  const [first, last] = [calls[0], calls.at(-1)];
  if (broken === undefined || first === undefined || last === undefined) return null;
  // The calls of this promise are lost writes, not wrong answers.
  if (broken.name === "durability") return null;
  // A user's model has its own explanation, in which the last call need not be the wrong one.
  if (broken.diagram !== undefined) return null;
  const { client, node, request, answer } = last;
  const text = `${client} sent “${bodyText(request, 60)}”, and ${node} answered “${bodyText(answer ?? {}, 60)}” at ${seconds(endUsOf(last))}.`;
  const sentences = (broken.name === "linearizable" ? ofRegisters(result.calls) : null) ?? {
    observed: { atUs: endUsOf(last), text },
    impossible: { atUs: endUsOf(first), text: broken.reason },
  };
  return {
    kind: "wrong answer",
    ...sentences,
    cause: causeOf(reported, last.isFinal ? endUsOf(first) : endUsOf(last), endUsOf(last)),
  };
}

function ofRegisters(calls: readonly Call[]): Sentences | null {
  if (!calls.every(({ request }) => ["read", "write", "cas"].includes(request.type ?? ""))) return null;
  const { events } = registerHistory(calls);
  const answer = wrongAnswerOf(historyOf(events), checkHistory(events));
  return answer && { observed: answer.observed, impossible: answer.impossible };
}

/** @param sinceUs A final read shows a loss that may have happened at any time since then. */
function causeOf({ judged, result }: ReportedRun, sinceUs: number, failedUs: number): Cause {
  const start = "The cause is in the program, whose decisions Adrift cannot see";
  const { violation } = judged;
  if (violation !== null && violation.atUs <= failedUs) {
    return unknownCause(
      `${start}. Before the answer, at ${seconds(violation.atUs)}, it broke “${violation.property}”.`,
      violation.atUs,
    );
  }
  const between = result.faults.filter(({ fromUs, toUs }) => toUs >= sinceUs && fromUs <= failedUs);
  const kinds = [...new Set(between.map(({ kind }) => kind))];
  if (kinds.length > 1) {
    return unknownCause(`${start}. Any of these faults may have exposed it: ${kinds.join(", ")}.`, between[0]?.fromUs);
  }
  const fault = result.faults.findLast(({ fromUs }) => fromUs <= failedUs);
  if (fault === undefined) return unknownCause(`${start}. There was no fault before the answer.`);
  return unknownCause(
    `${start}. The last fault before the answer, at ${seconds(fault.fromUs)}: ${fault.text}`,
    fault.fromUs,
  );
}

function isAnswered({ outcome }: Call): boolean {
  return outcome === "ok";
}
