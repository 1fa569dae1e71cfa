/** Judges whether the nodes have recovered after the last fault. */

import { errorCodes } from "../../../device/node/message.ts";
import { count, listed, seconds } from "../../base/words.ts";
import { broken, type Call, type Judged, kept } from "../../check/workloads/calls.ts";
import { isHttpRequest, isHttpResponse } from "../../check/workloads/http-calls.ts";
import { bodyText } from "../clients/body-text.ts";
import type { ModelRecovery, Outage, Recovery, UnansweredReads } from "../clients/ending.ts";
import { refusedAnswer, resetAnswer } from "../clients/http/exchange.ts";
import { findUnready } from "../clients/readiness.ts";
import type { RecordedRun } from "../run/result.ts";
import type { Finding } from "./doubts.ts";

const name = "recovery";

/** Programs give the error codes from this one on their own meanings. */
const ownCodesMin = 1_000;
const insufficientStorage = 507;

const dataDoubt =
  "The node may be well, and the data the reason. If a refusal is the right answer, let the model judge it.";
const longerAdvice = "If the service needs longer, export recoveryMs from the model file.";

/** @param isDemanded Whether the user has demanded any availability. */
export function judgeRecovery(result: RecordedRun, isDemanded: boolean): readonly Finding[] {
  const { recovery } = result;
  if (recovery === undefined) return [];
  const { ofModel, fromUs, toUs } = recovery;
  const judged = ofModel ? judgeByRules(ofModel, result, isDemanded) : judgeFinalReads(recovery, result, isDemanded);
  return judged
    .map((each) => withUnreadyNode(each, result))
    .map((each) => ({ ...each, witnesses: [{ kind: "wait", fromUs, toUs }] }));
}

/** The model's judgement, which also says so if the run has waited in vain for better final reads. */
export function withWait(judged: Judged, { recovery }: RecordedRun): Judged {
  if (recovery?.ofModel?.isOverdue !== true || judged.verdict !== "invalid") return judged;
  const wait = `The final reads were repeated for ${limitText(recovery.ofModel)}.`;
  return { ...judged, reason: `${judged.reason} ${wait} ${longerAdvice}` };
}

/** The clients of such a node have sent nothing, which would otherwise look like its silence. */
function withUnreadyNode(judged: Judged, { nodes, events }: RecordedRun): Judged {
  const unready = judged.verdict === "valid" ? undefined : findUnready(nodes, events);
  return unready === undefined
    ? judged
    : { ...judged, reason: `After its restart, ${unready.reason} ${judged.reason}` };
}

/** Nodes that never answer again may have lost anything. */
function judgeFinalReads(
  { lacking, fromUs, toUs }: Recovery,
  { hasNetwork }: RecordedRun,
  isDemanded: boolean,
): Judged[] {
  if (lacking.length === 0) return [];
  const reason =
    `${listed(lacking)} did not answer the final requests, although they were repeated for ${Math.round((toUs - fromUs) / 1_000_000)} s ` +
    "without any fault. So the run cannot show that the data is still there. Does a node hang, or fail to recover?" +
    (hasNetwork === true ? " The error code 0 is no answer, nor is a refusal where all nodes served before." : "");
  return [isDemanded ? broken(name, reason, []) : undecided(reason)];
}

function judgeByRules(found: ModelRecovery, result: RecordedRun, isDemanded: boolean): Judged[] {
  const { unanswered, outages, untried, servedUs, agreedUs } = found;
  if (unanswered !== null) return [judgeUnanswered(unanswered, found, result, isDemanded)];
  const outage = outages.find((each) => isProven(each, found)) ?? outages[0];
  if (outage !== undefined) return [judgeOutage(outage, found)];
  const times = [
    ...(servedUs === null ? [] : [servedText(servedUs, untried)]),
    ...(agreedUs === null ? [] : [`The final reads were right within ${seconds(agreedUs)}.`]),
  ];
  return times.length === 0 || found.isOverdue ? [] : [kept(name, times.join(" "))];
}

function servedText(servedUs: number, untried: readonly string[]): string {
  const worked = `kind of request worked again within ${seconds(servedUs)} of the last fault.`;
  if (untried.length === 0) return `Each ${worked}`;
  return `The generator no longer makes some requests, such as "${untried[0]}", so they were not tried again. Each other ${worked}`;
}

function judgeOutage(outage: Outage, found: ModelRecovery): Judged {
  const { kind, nodes, serving, failures } = outage;
  if (outage.isTooRare === true) {
    return undecided(
      `"${kind}" has not worked again after the last fault: ${failuresText(failures)}. The generator then made no more ` +
        "such requests, so a later recovery could not be seen. Let it make them more often, or export mustRecover = false.",
    );
  }
  const now = serving.length === 0 ? "at none" : `only at ${listed(serving.toSorted())}`;
  const facts =
    `"${kind}" worked at ${count(nodes, "node")} before, but ${now} in the ${limitText(found)} after the last fault: ` +
    `${failuresText(failures)}.`;
  const ways = `${longerAdvice} If it need not recover by itself, export mustRecover = false.`;
  if (isProven(outage, found)) return broken(name, `${facts} ${ways}`, failures);
  return undecided(`${facts} ${doubtAbout(outage, found)} ${ways}`);
}

function doubtAbout({ failures, serving }: Outage, { nodes }: ModelRecovery): string {
  const unasked = nodes.filter((node) => !serving.includes(node) && failures.every((call) => call.node !== node));
  if (!failures.every(isUnavailable)) return dataDoubt;
  if (unasked.length > 0) return `No client sends such requests to ${listed(unasked)}, where it may work now.`;
  return "Such requests also fail without a fault, or were too rare before the first, so the faults need not be the cause.";
}

/** Whether too many nodes are unavailable, even if those that also failed without a fault are left out. */
function isProven({ steadyNodes, failures, isTooRare }: Outage, { nodes }: ModelRecovery): boolean {
  return isTooRare !== true && nodes.length - failures.filter(isUnavailable).length < steadyNodes;
}

/** The read itself may be at fault, unless others of its kind have worked and a fault has happened. */
function judgeUnanswered(
  { count: missing, needed, failures, hasKindWorked }: UnansweredReads,
  found: ModelRecovery,
  { faults }: RecordedRun,
  isDemanded: boolean,
): Judged {
  const request = failures[0]?.request ?? {};
  const others = missing > 1 ? ` and ${count(missing - 1, "other")}` : "";
  const read = `the final read “${bodyText(request, 60)}”${others}`;
  const facts =
    needed === 1
      ? `No node answered ${read}`
      : `${needed} nodes answered such reads before the faults, but fewer answered ${read}`;
  const advice = failures.some(isUnavailable)
    ? `Does a node hang, fail to recover, or lack the data? ${longerAdvice}`
    : dataDoubt;
  const reason = `${facts} within ${limitText(found)}: ${failuresText(failures)}. ${advice}`;
  const isShort = found.nodes.length - failures.filter(isUnavailable).length < needed;
  const isBroken = found.demands.mustRecover && faults.length > 0 && hasKindWorked && isShort;
  return isDemanded || isBroken ? broken(name, reason, failures) : undecided(reason);
}

/** Whether a call failed because its node could not serve it. Other refusals, such as 409, may concern the data. */
function isUnavailable({ request, answer, outcome }: Call): boolean {
  if (answer === null) return true;
  if (isHttpResponse(answer)) return answer.status >= 500 && answer.status !== insufficientStorage;
  // Any other error is about a response that the client could not read.
  if (isHttpRequest(request)) return [refusedAnswer, resetAnswer].some(({ text }) => text === answer["text"]);
  const code: unknown = answer["code"] ?? errorCodes.timeout;
  return code === errorCodes.temporarilyUnavailable || (outcome === "info" && Number(code) < ownCodesMin);
}

function failuresText(failures: readonly Call[]): string {
  const textOf = ({ answer }: Call): string => {
    if (answer === null) return "no answer";
    return isHttpResponse(answer) ? `status ${answer.status}` : `"${answer["text"] ?? `error ${answer["code"] ?? 0}`}"`;
  };
  const inOrder = failures.toSorted((one, other) => one.node.localeCompare(other.node));
  return Array.from(
    Map.groupBy(inOrder, textOf),
    ([text, calls]) => `${text} at ${listed(calls.map(({ node }) => node))}`,
  ).join("; ");
}

function limitText({ demands }: ModelRecovery): string {
  return `${demands.recoveryMs / 1_000} s`;
}

function undecided(reason: string): Judged {
  return { name, verdict: "unknown", reason, calls: [] };
}
