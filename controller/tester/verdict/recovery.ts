/** Judges whether the nodes have recovered after the last fault. */

import { listed, seconds } from "../../base/words.ts";
import { broken, type Call, type Judged, kept, keyOf } from "../../check/workloads/calls.ts";
import { bodyText } from "../clients/body-text.ts";
import type { ModelRecovery, Outage, Recovery } from "../clients/ending/parts.ts";
import { findUnready } from "../clients/readiness.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import type { RecordedRun } from "../run/result.ts";
import type { Finding } from "./doubts.ts";
import { declarationAdvice, failureText } from "./errors.ts";

const name = "recovery";

export const longerAdvice = "If the service needs longer, export recoveryMs from the model file.";

/** `null` if there is nothing to say. @param isDemanded Whether the user has demanded any availability. */
export function judgeRecovery(run: RecordedRun, workload: Workload, isDemanded: boolean): Finding | null {
  const { recovery } = run;
  if (recovery === undefined) return null;
  const { ofModel } = recovery;
  if (ofModel === undefined) return judgeFinalReads(recovery, run, isDemanded);
  return ofModel.outage === null ? judgeTimes(ofModel) : judgeOutage(ofModel.outage, run, workload);
}

/** The model's judgement, which also says so if the run has waited in vain for better final reads. */
export function withWait(judged: Judged, run: RecordedRun, workload: Workload): Judged {
  if (run.recovery?.ofModel?.isOverdue !== true || judged.verdict !== "invalid") return judged;
  const wrong = judged.calls[judged.deadEnd?.wrong ?? -1];
  const advice = wrong === undefined || mayStillAgree(wrong, run) ? ` ${longerAdvice}` : "";
  return { ...judged, reason: `${judged.reason} The final reads were repeated for ${limitOf(workload)}.${advice}` };
}

/** Whether more time might put a final read right: another node has a different answer, and this one has lost no write. */
export function mayStillAgree(
  wrong: Call,
  { calls, diskStops = [] }: Pick<RecordedRun, "calls" | "diskStops">,
): boolean {
  const alike = calls.filter(({ isFinal, request }) => isFinal && keyOf(request) === keyOf(wrong.request));
  const answers = new Set(alike.map(({ answer }) => bodyText(answer ?? {}, Number.POSITIVE_INFINITY)));
  return (
    wrong.isFinal && answers.size > 1 && !diskStops.some(({ node, damaged }) => node === wrong.node && damaged > 0)
  );
}

/** For a built-in workload. Nodes that never answer again may have lost anything. */
function judgeFinalReads({ lacking, fromUs, toUs }: Recovery, run: RecordedRun, isDemanded: boolean): Finding | null {
  if (lacking.length === 0) return null;
  const reason =
    `${listed(lacking)} did not answer the final requests, although they were repeated for ${Math.round((toUs - fromUs) / 1_000_000)} s ` +
    "without any fault. So the run cannot show that the data is still there. Does a node hang, or fail to recover?" +
    (run.hasNetwork === true ? " The error code 0 is no answer, nor is a refusal where all nodes served before." : "");
  return {
    name,
    verdict: isDemanded ? "invalid" : "unknown",
    reason,
    calls: [],
    witnesses: [{ kind: "wait", fromUs, toUs }],
  };
}

function judgeTimes({ servedUs, agreedUs, isOverdue }: ModelRecovery): Judged | null {
  const times = [
    ...(servedUs === null ? [] : [`The nodes served requests again within ${seconds(servedUs)} of the last fault.`]),
    ...(agreedUs === null ? [] : [`The final reads were right within ${seconds(agreedUs)}.`]),
  ];
  return times.length === 0 || isOverdue ? null : kept(name, times.join(" "));
}

function judgeOutage({ kind, calls, isExcused }: Outage, run: RecordedRun, workload: Workload): Finding | null {
  const last = calls.at(-1);
  if (last === undefined) return null;
  const request = `“${bodyText(last.request, 60)}”`;
  const when = `${limitOf(workload)} after the ${run.faults.length === 0 ? "other requests, in a run without faults" : "last fault"}`;
  const ways =
    run.faults.length === 0 ? "" : ` ${longerAdvice} If it need not recover by itself, export mustRecover = false.`;
  const witnesses = [{ kind: "outage", calls }] as const;
  if (kind === "errors") {
    // The clients of such a node have sent nothing, which would otherwise look like its silence.
    const unready = findUnready([last.node], run.events);
    const facts =
      last.answer === null
        ? `${unready === undefined ? "" : `After its restart, ${unready.reason} `}${last.node} still gave no answer to ${request} ${when}.`
        : `${last.node} still answered ${request} with ${failureText(last)} ${when}.`;
    const advice = last.answer === null ? "" : ` ${declarationAdvice(last)}`;
    return { ...broken(name, facts + ways + advice, [last]), witnesses };
  }
  const answers = Array.from(
    Map.groupBy(calls, failureText),
    ([text, same]) => `${text} at ${listed(same.map(({ node }) => node))}`,
  );
  const facts = `No node served ${request} until ${when}: ${answers.join("; ")}.`;
  if (isExcused === true)
    return {
      name,
      verdict: "unknown",
      reason: `${facts} So the run cannot show that the data is still there.`,
      calls: [],
    };
  const how =
    workload.http === undefined ? "with a value, or with the error 20, 21 or 22" : "in step, and not in outcomeOf";
  const advice = `Some node must serve each request. If the refusal is the right answer, as when a seat is taken, give it ${how}.`;
  return { ...broken(name, `${facts} ${advice}${ways}`, calls), witnesses };
}

function limitOf({ demands }: Workload): string {
  return `${(demands?.recoveryMs ?? 0) / 1_000} s`;
}
