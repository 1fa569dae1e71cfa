/** Validates recorded calls, and puts their starts and ends into one order. */

import { isObject } from "../../../device/json.ts";
import { concurrentOrder } from "../history/equal-times.ts";
import { HistoryError, show } from "../history/history.ts";
import { requireOneClock } from "./clock.ts";
import { exactText, fieldsOf, type Held, NotData, outputText } from "./data.ts";
import type { Call } from "./model.ts";

/** A call, prepared for the search. */
export type TimedCall<Input, Output> = {
  /** Its place in the list of calls, from 0. */
  readonly index: number;
  /** For messages: `call 7`. */
  readonly name: string;
  readonly process: string;
  readonly outcome: "ok" | "fail" | "info";
  readonly input: Held<Input>;
  readonly output: Held<Output | undefined>;
  /** The `outputText` that a step must give; `null` if any will do. */
  readonly answer: string | null;
  /** Equal for calls that look the same to a model. */
  readonly kind: number;
  /** Positions in real time, no two of which are equal. `end` is infinite unless the outcome is `ok`. */
  start: number;
  end: number;
};

/**
 * The calls in the order of their starts. `overlapsOwn` is that of `concurrentOrder`.
 *
 * @param lines The line of each call, if they come from a file.
 * @throws HistoryError for a malformed call, or for clocks that cannot be compared.
 */
export function timeCalls<Input, Output>(
  calls: readonly Call<Input, Output>[],
  lines: readonly number[] = [],
): { readonly timed: readonly TimedCall<Input, Output>[]; readonly overlapsOwn: boolean } {
  const kinds = new Map<string, number>();
  const timed = calls.map((call, index): TimedCall<Input, Output> => {
    requireCall(call, "call", index + 1);
    const outcome = outcomeOf(call);
    const input = hold(call.input, "input", index);
    const output = hold(outcome === "ok" ? call.output : undefined, "output", index);
    const look = `${outcome} ${input.text} ${output.text}`;
    const kind = kinds.get(look) ?? kinds.size;
    kinds.set(look, kind);
    return {
      index,
      name: lines[index] === undefined ? `call ${index + 1}` : `line ${lines[index]}`,
      process: String(call.process ?? ""),
      outcome,
      input,
      output,
      answer: outcome === "ok" ? outputText(output.value) : null,
      kind,
      start: call.start,
      // An unanswered call needs a finite end too at first, to keep its place among the calls of its process.
      end: isTime(call.end) ? call.end : call.start,
    };
  });
  requireOneClock(calls);
  const overlapsOwn = replaceTimesByPositions(timed);
  for (const call of timed) if (call.outcome !== "ok") call.end = Number.POSITIVE_INFINITY;
  return { timed: timed.sort((a, b) => a.start - b.start), overlapsOwn };
}

function replaceTimesByPositions(calls: readonly TimedCall<unknown, unknown>[]): boolean {
  const moments = calls
    .toSorted((a, b) => a.start - b.start || a.end - b.end)
    .flatMap((call) =>
      (call.outcome === "ok" ? [call.start, call.end] : [call.start]).map((time, at) => ({
        call,
        process: call.process === "" ? `call ${call.index}` : `process ${call.process}`,
        isInvocation: at === 0,
        time,
        position: 0,
      })),
    )
    .sort((a, b) => a.time - b.time);
  for (const [position, moment] of moments.entries()) moment.position = position;
  const { moved, overlapsOwn } = concurrentOrder(moments);
  for (const { call, isInvocation, position } of moments) {
    call[isInvocation ? "start" : "end"] = moved.get(position) ?? position;
  }
  return overlapsOwn;
}

/** The outcome of a call, or its default. */
export function outcomeOf({ outcome, end = null }: Call): "ok" | "fail" | "info" {
  return outcome ?? (end === null ? "info" : "ok");
}

/** @param place What `number` counts, for messages. @throws HistoryError unless the value has the fields of a call. */
export function requireCall(call: unknown, place: string, number: number): asserts call is Call {
  const refuse = (problem: string): HistoryError => new HistoryError(place, number, problem);
  if (!isObject(call) || !("input" in call)) throw refuse('it must be an object with an "input".');
  const { start, end = null, output = null, outcome = null } = call;
  if (outcome !== null && outcome !== "ok" && outcome !== "fail" && outcome !== "info") {
    throw refuse(`"outcome" is ${show(outcome)}; it must be ok, fail or info.`);
  }
  if (!isTime(start)) throw refuse('"start" must be a number below 2^53. Count from the start of the test.');
  // A misspelt `end` must not turn an answer into an unknown outcome.
  if (outcome === null ? end === null && output === null : outcome !== "ok") return;
  if (!isTime(end)) throw refuse('it has an answer, so "end" must be a number.');
  if (end < start) throw refuse(`it ends at ${end}, before its start at ${start}. Use one clock that never goes back.`);
}

function isTime(value: unknown): value is number {
  return Number.isFinite(value);
}

function hold<Value>(value: Value, field: string, index: number): Held<Value> {
  try {
    return { value, text: exactText(value), fields: fieldsOf(value) };
  } catch (error) {
    if (!(error instanceof NotData)) throw error;
    throw new HistoryError("call", index + 1, `its ${field} contains ${error.message}. Record plain data instead.`);
  }
}
