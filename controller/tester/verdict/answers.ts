/** Judges whether each kind of request has succeeded at all, and enough of all. A series judges that for its runs together. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Body } from "../../../device/node/message.ts";
import { broken, type Call, kept, keyOf } from "../../check/workloads/calls.ts";
import { isHttpRequest } from "../../check/workloads/http-calls.ts";
import { endOfWait } from "../../experiment/analysis/machine-stalls.ts";
import { bodyText } from "../clients/body-text.ts";
import { begunResponseType } from "../clients/http/open-response.ts";
import { extraField, type Workload } from "../plan/workloads/workload.ts";
import type { RecordedRun } from "../run/result.ts";
import type { Finding } from "./doubts.ts";
import { withoutUnreadStreams } from "./streams.ts";

type AvailabilityDemands = { readonly workload: Workload; readonly availability: number | null };

/** Fewer requests between faults may all have met nodes that were still recovering. */
const calmCallsMin = 5;

/** Checks that each kind of request succeeded at least once. If one had no real chance, the run is undecided. */
export function judgeAnswers(result: RecordedRun, workload: Workload): Finding {
  const calls = countedCalls(result, workload);
  // A model has checked a kind also if only a probe has succeeded.
  const tried = workload.isUserDefined === true ? withoutUnreadStreams(result.calls) : calls;
  for (const [type, ofType] of Map.groupBy(tried, ({ request }) => kindOf(request, workload))) {
    if (ofType.some(({ outcome }) => outcome === "ok")) continue;
    const error = ofType.find(({ answer }) => answer !== null)?.answer;
    const slow = workload.isUserDefined === true ? " If it needs longer, export timeoutMs from the model file." : "";
    const silence = hasBegunResponse(ofType, result)
      ? "got a whole response. If that is a stream, add readEvents to the request."
      : "was answered. Does the program handle them, and reply?";
    const reason =
      error === undefined
        ? `None of ${ofType.length} requests "${type}" ${silence}${slow}`
        : `None of ${ofType.length} requests "${type}" succeeded. The first error was ${errorText(error, workload)}.`;
    // A user's generator may be at fault, or make this type too rarely.
    if (mayHaveHadNoChance(ofType, result) || workload.isUserDefined === true)
      return { name: "answers", verdict: "unknown", reason, calls: [] };
    return {
      ...broken("answers", reason, ofType.slice(0, 1)),
      witnesses: [{ kind: "no progress", ...spanOf(ofType) }],
    };
  }
  const ok = calls.filter(({ outcome }) => outcome === "ok").length;
  const how = workload.http === undefined ? "were answered" : "succeeded";
  return kept(
    "answers",
    `${ok} of ${calls.length} requests ${how}, and each kind at least once.${extraFieldRemark(calls, workload)}`,
  );
}

/** Streams and waits are kinds of their own, since no other rule demands that the model ever sees their answers. */
function kindOf(request: Body, { mayWait }: Workload): string {
  const { type = "" } = request;
  if (!isHttpRequest(request)) return type;
  if (request.readEvents !== undefined) return `${request.method} with readEvents`;
  return mayWait?.(request) === true ? `${request.method} that may wait` : request.method;
}

/** `null` if no share of successes is demanded. */
export function judgeAvailability(
  result: RecordedRun,
  { workload, availability }: AvailabilityDemands,
): Finding | null {
  // A fault that found no file to damage has still killed its server.
  const isCalm = result.faults.length === 0 && (result.idleFaults ?? []).length === 0;
  const isTotal = workload.isAlwaysAvailable === true && isCalm && result.calls.some(({ outcome }) => outcome !== "ok");
  const demanded = availability ?? (isTotal ? 1 : null);
  if (demanded === null || result.interrupted) return null;
  const calls = countedCalls(result, workload);
  const failed = calls.filter(({ outcome }) => outcome !== "ok");
  const part = calls.length === 0 ? 1 : 1 - failed.length / calls.length;
  const percent = (value: number) => `${(Math.floor(value * 1_000) / 10).toFixed(1)} %`;
  const reason = `${percent(part)} of ${calls.length} requests succeeded, and ${percent(demanded)} must.`;
  if (part >= demanded) return kept("availability", reason);
  const allowed = calls.length - Math.ceil(demanded * calls.length);
  return {
    ...broken("availability", reason, failed.slice(0, 1)),
    witnesses: [{ kind: "errors", calls: failed, allowed }],
  };
}

/** Final requests that are repeated until they succeed show nothing about the share of answers. */
function countedCalls({ calls, recovery }: RecordedRun, workload: Workload): readonly Call[] {
  const isRepeated = recovery?.reads === "every key" || workload.isUserDefined === true;
  return withoutUnreadStreams(isRepeated ? calls.filter(({ isFinal }) => !isFinal) : calls);
}

/** A client whose call has an unknown outcome makes no other, so a note to it is about that call. */
function hasBegunResponse(calls: readonly Call[], { events }: RecordedRun): boolean {
  const clients = new Set(calls.map(({ client }) => client));
  return events.some(
    (event) =>
      event.kind === "message" && event.message.body.type === begunResponseType && clients.has(event.message.dest),
  );
}

/** An extra field breaks no promise, but Maelstrom counts such an answer as none. */
function extraFieldRemark(calls: readonly Call[], { answers, isUserDefined }: Workload): string {
  if (isUserDefined === true) return "";
  for (const {
    request: { type = "" },
    answer,
  } of calls) {
    const field = answer === null || answer.type === "error" ? undefined : extraField(answer, answers[type] ?? {});
    if (field !== undefined)
      return ` Remove the field ${keyOf(field)} from "${type}_ok": Maelstrom rejects answers with extra fields.`;
  }
  return "";
}

/** From the first start of these calls to the last end. */
export function spanOf(calls: readonly Call[]): { readonly fromUs: number; readonly toUs: number } {
  return {
    fromUs: calls.reduce((first, { invokedAtUs }) => Math.min(first, invokedAtUs), Infinity),
    toUs: calls.reduce((last, call) => Math.max(last, endOfWait(call)), 0),
  };
}

/** Whether the faults, or an early end, can explain why none of these calls has succeeded. */
function mayHaveHadNoChance(calls: readonly Call[], { faults, interrupted, hasFileStops }: RecordedRun): boolean {
  // Stops at file operations can follow each other so closely that correct nodes have no time for a rare type of request.
  if (interrupted || hasFileStops === true) return true;
  const calm = calls.filter((call) =>
    faults.every(({ fromUs, toUs }) => toUs < call.invokedAtUs || fromUs > call.invokedAtUs),
  );
  const isUndisturbed = (call: Call): boolean =>
    faults.every(({ fromUs }) => fromUs > (call.completedAtUs ?? call.invokedAtUs));
  return calm.length < calmCallsMin && !calm.some(isUndisturbed);
}

function errorText(answer: Body | null, { http }: Workload): string {
  if (http === undefined || answer === null) return stringifyExact(answer);
  return answer.type === "error" ? `"${answer["text"]}"` : bodyText(answer, 200);
}
