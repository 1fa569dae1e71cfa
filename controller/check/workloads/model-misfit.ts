/** Distinguishes a wrong answer from a model that is unfinished, or that describes other answers than the program's. */

import type { Body } from "../../../device/node/message.ts";
import { isPlain } from "../own-model/data.ts";
import type { Call, Model, Transition } from "../own-model/model.ts";
import { isHttpRequest } from "./http-calls.ts";

/** A recorded output, and some that the model can give for the same input. */
type Sample = { readonly type: string; readonly output: unknown; readonly possible: readonly unknown[] };

/** Why the model cannot judge the type of one of the `suspects`, in whole sentences; `null` if it fits them all. */
export function findMisfit(
  model: Model<unknown, Body>,
  calls: readonly Call<Body>[],
  suspects: readonly Call<Body>[],
): string | null {
  for (const [type, samples] of Map.groupBy(samplesOf(model, calls), (sample) => sample.type)) {
    const suspect = suspects.find(({ input }) => input.type === type);
    if (suspect === undefined) continue;
    const outputs = samples.map(({ output }) => output);
    const possible = samples.flatMap((sample) => sample.possible);
    const problem =
      (isHttpRequest(suspect.input) ? compareResponses(outputs, possible) : null) ?? compareForms(outputs, possible);
    if (problem !== null) return `The model does not fit the requests "${type}": ${problem}`;
  }
  return null;
}

/** Names the first part of a value that no message can carry, such as `NaN` or `a Set`. Accepts what `isAllowed` does. */
export function findNonJson(value: unknown, isAllowed: (part: unknown) => boolean = () => false): string | undefined {
  if (Array.isArray(value) || isPlain(value)) {
    return Object.values(value)
      .map((part) => findNonJson(part, isAllowed))
      .find((found) => found !== undefined);
  }
  const isJson = value === null || typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);
  if (isJson || isAllowed(value)) return undefined;
  return value === undefined || typeof value === "number" ? String(value) : `a ${Object(value).constructor.name}`;
}

/** A model that never expects a body where the server always sends one is unfinished. */
function compareResponses(outputs: readonly unknown[], possible: readonly unknown[]): string | null {
  const expected = possible.filter(isPlain).filter(({ status }) => typeof status === "number");
  if (expected.length < possible.length) return "its output must be a response, such as { status: 200, body: 7 }.";
  for (const [status, responses] of Map.groupBy(outputs.filter(isPlain), (response) => response["status"])) {
    const alike = expected.filter((response) => response["status"] === status);
    const lacksBody = alike.length > 0 && alike.every(({ body }) => formOf(body) === "missing");
    if (lacksBody && responses.every(({ body }) => formOf(body) !== "missing")) {
      return `its output with the status ${status} has no body, but the server sends one. Add it, or copy it from step's third argument: seen?.body.`;
    }
  }
  return null;
}

function compareForms(outputs: readonly unknown[], possible: readonly unknown[]): string | null {
  if (possible.length === 0) return "its step never allows one. Add that case.";
  const foreign = findNonJson(possible, (part) => part === undefined || typeof part === "bigint");
  if (foreign !== undefined) return `its output contains ${foreign}, which no answer in JSON can. Correct its step.`;
  if (findNonJson(possible, (part) => typeof part !== "bigint" || !Number.isSafeInteger(Number(part))) !== undefined) {
    return "its output contains a bigint below 2^53, which in an answer is a number. Convert it with Number().";
  }
  const error = outputs.find(isErrorCode);
  if (error !== undefined && !possible.some(isErrorCode)) {
    return `the program answers with the error ${error.error}. Let step return the output { error: ${error.error} } where that is right.`;
  }
  // `null` can stand for a lost value of any form.
  const given = new Set(outputs.filter((output) => output !== null && !isErrorCode(output)).map(formOf));
  const expected = new Set(possible.map(formOf));
  if (given.size === 0 || [...given].some((form) => expected.has(form))) return null;
  return (
    `its output is always ${[...expected].join(" or ")}, and that of the program ${[...given].join(" or ")}. ` +
    "Correct one of them. The answer { value: 7 } is the output 7, {} is no output, and any other answer is an object."
  );
}

function formOf(output: unknown): string {
  if (output === undefined || output === null) return "missing";
  if (typeof output === "object") return Array.isArray(output) ? "a list" : "an object";
  return typeof output === "bigint" ? "a number" : `a ${typeof output}`;
}

function isErrorCode(output: unknown): output is { readonly error: number } {
  return isPlain(output) && typeof output["error"] === "number";
}

/** Applies the calls in the given order. Each is also tried in the initial state, from which a node answers after a loss. */
function samplesOf(model: Model<unknown, Body>, calls: readonly Call<Body>[]): readonly Sample[] {
  const states = new Map<string, unknown>();
  const samples: Sample[] = [];
  for (const call of calls) {
    if (call.outcome === "fail") continue;
    const part = String(model.partition?.(call.input));
    const next = transitionsOf(model, states.has(part) ? states.get(part) : model.initial, call);
    if (next[0] !== undefined) states.set(part, next[0].state);
    if (call.outcome !== "ok") continue;
    // The initial state need not know the input, so a `NaN` from there shows nothing.
    const fromStart = transitionsOf(model, model.initial, call).filter(({ output }) => !findNonJson(output ?? null));
    const possible = [...next, ...fromStart].map(({ output }) => output);
    samples.push({ type: call.input.type ?? "", output: call.output, possible });
  }
  return samples;
}

function transitionsOf(model: Model<unknown, Body>, state: unknown, call: Call<Body>): readonly Transition<unknown>[] {
  const step = (seen: unknown, isUnknown: boolean) => [model.step(state, call.input, seen, isUnknown) ?? []].flat();
  try {
    const allowed = step(call.output, call.outcome !== "ok");
    // A model that rejects only this answer does know the request.
    return allowed.length > 0 ? allowed : step(undefined, true).map((next) => ({ ...next, output: call.output }));
  } catch {
    // No valid order need lead to this state.
    return [];
  }
}
