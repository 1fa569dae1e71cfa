/** Judges the requests that hang, which `clients/unanswered.ts` finds. */

import type { Flight } from "../../../sim/nodes/nodes.ts";
import { count, seconds } from "../../base/words.ts";
import { broken, type Call } from "../../check/workloads/calls.ts";
import { bodyText } from "../clients/body-text.ts";
import { bodyOf, findHang } from "../clients/unanswered.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import type { RecordedRun } from "../run/result.ts";
import type { Finding } from "./doubts.ts";

/** The name of the promise that no request hangs. */
export const hangPromise = "liveness";

/** A broken promise if a request hangs, and otherwise none. */
export function judgeHangs(result: RecordedRun, workload: Workload): readonly Finding[] {
  const hang = findHang(result, workload);
  // The programs die at the end of the run, so the last event shows whether the wait was complete.
  if (hang === null || hang.untilUs > (result.events.at(-1)?.atUs ?? 0)) return [];
  const { request, others, isAfterFault, hasBegun, untilUs } = hang;
  const asked = `“${bodyText(bodyOf(request), 60)}”, which ${request.by} sent at ${seconds(request.atUs)}`;
  const waited = `waited ${Math.floor((untilUs - request.atUs) / 1_000_000)} s for it`;
  if (hasBegun) {
    const reason =
      `${request.message.dest} began its response to ${asked}, but did not end it. The run ${waited}. If that is a stream, add ` +
      "readEvents to the request, as in readEvents: 1. Otherwise the handler hangs, or does not end its response.";
    return [{ name: hangPromise, verdict: "unknown", reason, calls: [] }];
  }
  const call = result.calls.find(({ client, invokedAtUs }) => client === request.by && invokedAtUs === request.atUs);
  const later = others === 0 ? "" : ` ${count(others, "later request")} got no answer either.`;
  const [why, question] = isAfterFault
    ? [
        "The node stayed up, and the model file has mustAnswer. The run",
        "Does a call to another node or to a service lack a timeout?",
      ]
    : ["No fault touched this request, and the run", "Is there a deadlock, or a path without a reply?"];
  const reason =
    `${request.message.dest} never answered ${asked}. ${why} ${waited}.${later} ${question} ` +
    "If such a request may wait for ever, as for a lock, export mayWait(request) from the model file.";
  const judged = broken(hangPromise, reason, [call ?? unansweredCallOf(request, true)]);
  return [{ ...judged, witnesses: [{ kind: "wait", fromUs: request.atUs, toUs: untilUs }] }];
}

/** The call of a request that the history lacks. */
export function unansweredCallOf(request: Flight, isFinal: boolean): Call {
  const { by: client, message, atUs: invokedAtUs } = request;
  const unanswered = { answer: null, outcome: "info", completedAtUs: null } as const;
  return { client, node: message.dest, request: bodyOf(request), invokedAtUs, isFinal, ...unanswered };
}
