/** Replaces the checker's numbers of calls, which no step has, in the reason of a verdict. */

import type { Call } from "../../../check/workloads/calls.ts";
import type { Focus } from "./focus.ts";
import { callId } from "./ids.ts";
import type { Sentence, StoredRecords } from "./model.ts";
import { timeText } from "./words.ts";

/** The first alternative skips quoted values. */
const callNumber = /("(?:[^"\\]|\\.)*"|\bcall \d+\b)/;

/** Names each call that is `shown` by its step, and any other by its client and time. */
export function withSteps(reason: string, records: StoredRecords, { wrong }: Focus, shown: readonly Call[]): Sentence {
  return reason.split(callNumber).flatMap((part): Sentence => {
    const call = numberedCall(part, records);
    if (call === undefined) return [part];
    if (!shown.includes(call)) return [requestText(call)];
    return ["step ", { step: callId(call, wrong.includes(call) ? "ending" : "request") }];
  });
}

/** Names each call by its client and time, for a text that is the same whichever steps are shown. */
export function withTimes(reason: string, records: StoredRecords): string {
  return reason
    .split(callNumber)
    .map((part) => {
      const call = numberedCall(part, records);
      return call === undefined ? part : requestText(call);
    })
    .join("");
}

function numberedCall(part: string, { calls, judgedCalls = calls }: StoredRecords): Call | undefined {
  return judgedCalls[Number(/^call (\d+)$/.exec(part)?.[1]) - 1];
}

function requestText({ client, invokedAtUs }: Call): string {
  return `${client}'s request at ${timeText(invokedAtUs)}`;
}
