/** What a model file makes of the end of a call. Without a fault, it accepts all but an error. */

import type { Call } from "../../check/workloads/calls.ts";
import { isHttpRequest, isHttpResponse, isOpenStream } from "../../check/workloads/http-calls.ts";
import type { Workload } from "../plan/workloads/workload.ts";

/**
 * - `served`: the model checks the answer.
 * - `refused`: `outcomeOf`, or a definite error code, declares that this node has done nothing. Some node must serve the request.
 * - `unchecked`: a stream that goes on, a wait that `mayWait` allows, or a status below 500 that `outcomeOf` calls unknown.
 */
export type Reception = "served" | "refused" | "unchecked" | "error";

export function receptionOf({ request, answer, outcome }: Call, { mayWait }: Workload): Reception {
  if (outcome === "ok") return "served";
  if (answer === null) return mayWait?.(request) === true ? "unchecked" : "error";
  if (isOpenStream(answer)) return "unchecked";
  if (!isHttpResponse(answer)) return outcome === "fail" && !isHttpRequest(request) ? "refused" : "error";
  if (outcome === "fail") return "refused";
  return answer.status < 500 ? "unchecked" : "error";
}
