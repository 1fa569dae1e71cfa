/** Judges the errors that no fault explains. With a model file, each of them breaks a promise. */

import { errorCodes } from "../../../device/node/message.ts";
import { count, seconds } from "../../base/words.ts";
import { broken, type Call, endOf } from "../../check/workloads/calls.ts";
import { isHttpRequest, isHttpResponse } from "../../check/workloads/http-calls.ts";
import { bodyText } from "../clients/body-text.ts";
import { withoutFault } from "../clients/without-fault.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import type { RecordedRun } from "../run/result.ts";
import type { Finding } from "./doubts.ts";

/** `null` if there is none. */
export function judgeErrors(run: RecordedRun, workload: Workload): Finding | null {
  const errors = withoutFault("error", run, workload);
  const [first] = errors;
  if (first === undefined) return null;
  const others = errors.length === 1 ? "" : ` So did ${count(errors.length - 1, "other request")}.`;
  const mayBeStarting = workload.http !== undefined && workload.readinessRequest === undefined;
  const reason =
    `“${bodyText(first.request, 60)}” failed at ${first.node} with ${failureText(first)} at ${seconds(endOf(first))}, although no ` +
    `fault was active.${others}${mayBeStarting ? " If the nodes were still starting, export readinessRequest." : ""} ` +
    declarationAdvice(first);
  return { ...broken("answers", reason, [first]), witnesses: [{ kind: "errors", calls: errors }] };
}

/** What a call has got instead of an answer that the model can check, to follow "with". */
export function failureText({ answer }: Call): string {
  if (answer === null) return "no answer";
  if (isHttpResponse(answer)) return `the status ${answer.status}`;
  return typeof answer["text"] === "string"
    ? `"${answer["text"]}"`
    : `the error ${answer["code"] ?? errorCodes.timeout}`;
}

/** How to declare that this error is a refusal. */
export function declarationAdvice({ request, answer }: Call): string {
  const start = "If that is a refusal by design, as a follower's, and the request has no effect then,";
  if (!isHttpRequest(request))
    return `${start} answer with a definite error, such as code ${errorCodes.temporarilyUnavailable}.`;
  if (answer === null || !isHttpResponse(answer)) return "Each request needs a response.";
  const declaration = `export const outcomeOf = ({ status }) => (status === ${answer.status} ? "fail" : undefined);`;
  return `${start} declare it in the model file: ${declaration}`;
}
