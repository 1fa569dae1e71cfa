/** Judges the requests that hang, after the ending has waited for them. */

import type { Flight } from "../../../sim/nodes/nodes.ts";
import { count, seconds } from "../../base/words.ts";
import { broken, type Call } from "../../check/workloads/calls.ts";
import { bodyText } from "../clients/body-text.ts";
import { bodyOf, type Exchange } from "../clients/unanswered.ts";
import type { RecordedRun } from "../run/result.ts";
import type { Finding } from "./doubts.ts";

/** The name of the promise that no request hangs. */
export const hangPromise = "liveness";

/** `null` if no request hangs. */
export function judgeHangs(hanging: readonly Exchange[], { calls, events, faults }: RecordedRun): Finding | null {
  const { request, hasBegun } = hanging.find((each) => !each.hasBegun) ?? hanging[0] ?? {};
  if (request === undefined) return null;
  const endUs = events.at(-1)?.atUs ?? 0;
  const node = request.message.dest;
  const asked = `“${bodyText(bodyOf(request), 60)}”, which ${request.by} sent at ${seconds(request.atUs)}`;
  const waited = `the run waited ${Math.floor((endUs - request.atUs) / 1_000_000)} s for it`;
  if (hasBegun === true) {
    const reason =
      `${node} began its response to ${asked}, but did not end it, although ${waited}. If that is a stream, add ` +
      "readEvents to the request, as in readEvents: 1. Otherwise the handler hangs, or does not end its response.";
    return { name: hangPromise, verdict: "unknown", reason, calls: [] };
  }
  const others = hanging.length === 1 ? "" : ` ${count(hanging.length - 1, "other request")} got no answer either.`;
  const question =
    faults.length === 0
      ? "Is there a deadlock, or a path without a reply?"
      : "Does a call to another node or to a service lack a timeout?";
  const reason =
    `${node} never answered ${asked}. The node stayed up, and ${waited}.${others} ${question} ` +
    "If such a request may wait for ever, as for a lock, export mayWait(request) from the model file.";
  const call = calls.find(({ client, invokedAtUs }) => client === request.by && invokedAtUs === request.atUs);
  const judged = broken(hangPromise, reason, [call ?? unansweredCallOf(request)]);
  return { ...judged, witnesses: [{ kind: "silence", atUs: endUs }] };
}

/** The call of a final read that the history lacks. */
function unansweredCallOf(request: Flight): Call {
  const { by: client, message, atUs: invokedAtUs } = request;
  const unanswered = { answer: null, outcome: "info", completedAtUs: null } as const;
  return { client, node: message.dest, request: bodyOf(request), invokedAtUs, isFinal: true, ...unanswered };
}
