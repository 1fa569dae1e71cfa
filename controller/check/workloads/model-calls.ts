/** Judges the calls of `adrift test --model` by the user's model. */

import type { Body } from "../../../device/node/message.ts";
import { checkWithDeadEnd } from "../own-model/check-model.ts";
import type { Model, Call as ModelCall } from "../own-model/model.ts";
import { broken, type Call, type Judged } from "./calls.ts";
import {
  type HttpHeaders,
  type HttpResponse,
  isHttpRequest,
  isHttpResponse,
  responseOf,
  withHiddenHeaders,
} from "./http-calls.ts";
import { findMisfit } from "./model-misfit.ts";
import { copyOfFields, withOneIntegerType, withPlainNumbers } from "./plain-numbers.ts";

const name = "linearizable";

/** Checks that the calls are linearizable. @throws ModelError */
export function judgeByModel(
  model: Model<unknown, Body>,
  calls: readonly Call[],
  stepsMax?: number,
  nowMs?: () => number,
): Judged {
  const converted = withOneIntegerType(calls.map(modelCallOf));
  const originals = new Map(converted.map((call, at) => [call, calls[at]]));
  const limits = stepsMax === undefined ? {} : { configurationsMax: stepsMax };
  const { verdict, reason, diagram, operations, deadEnd, wrong } = checkWithDeadEnd(model, converted, {
    limits,
    ...(nowMs && { nowMs }),
  });
  if (verdict !== "invalid") return { name, verdict, reason, calls: [] };
  const misfit = findMisfit(model, converted, operations);
  if (misfit !== null) return { name, verdict: "unknown", reason: misfit, calls: [], diagram };
  const shown = operations.flatMap((call) => originals.get(call) ?? []);
  const judged = { ...broken(name, reason, shown), diagram };
  // The picture has the model's order, and the promise that of time.
  const places = judged.calls.map((call) => shown.indexOf(call));
  if (deadEnd === undefined) return wrong === undefined ? judged : { ...judged, wrong: places.indexOf(wrong) };
  const changes = places.map((place) => deadEnd.changes?.[place] ?? null);
  const notes = places.map((place) => deadEnd.notes[place] ?? "");
  const undecided = deadEnd.undecided.flatMap((index) => calls[index] ?? []);
  return { ...judged, deadEnd: { ...deadEnd, wrong: places.indexOf(deadEnd.wrong), notes, changes, undecided } };
}

/** A call as a model sees it. It shares no object with the original. */
export function modelCallOf({ client, request, answer, outcome, invokedAtUs, completedAtUs }: Call): ModelCall<Body> {
  return {
    process: client,
    input: copyOfFields(request),
    output: outcome === "ok" && answer !== null ? outputOf(answer) : undefined,
    outcome,
    start: invokedAtUs,
    end: completedAtUs,
    error:
      outcome === "ok" ? undefined : isHttpRequest(request) ? httpErrorOf(answer, outcome) : errorOf(answer, outcome),
  };
}

function errorOf(answer: Body | null, outcome: Call["outcome"]): string {
  if (answer === null) return outcome === "fail" ? "never delivered" : "no answer in time";
  return `error ${answer["code"] ?? 0} ${answer["text"] ?? ""}`.trimEnd();
}

function httpErrorOf(answer: Body | null, outcome: Call["outcome"]): string {
  if (answer === null) return outcome === "fail" ? "no response, and no effect" : "no response in time";
  return isHttpResponse(answer) ? `status ${answer.status}` : String(answer["text"]);
}

/** An answer is always an object, so the field `value` alone stands for any other output. */
function outputOf(answer: Body): unknown {
  if (isHttpResponse(answer)) return modelResponseOf(answer);
  const { type, msg_id: _, in_reply_to: __, ...fields } = answer;
  if (type === "error") return { error: withPlainNumbers(fields["code"]) };
  return withPlainNumbers(Object.keys(fields).every((field) => field === "value") ? fields["value"] : fields);
}

/** A response as a model file sees it. It shares no object with the original. Runs before format 10 have no headers. */
function modelResponseOf({ status, body, headers }: HttpResponse): HttpResponse {
  const response = responseOf({ status, body: withPlainNumbers(body) });
  let copy: HttpHeaders | undefined;
  return headers === undefined ? response : withHiddenHeaders(response, () => (copy ??= structuredClone(headers)));
}
