/**
 * The headers of HTTP responses in a check. Only those that a model's output names are compared.
 *
 * A model that never uses headers must not get them. It may keep a whole response in its state and expect it again, and a header
 * such as a request id would make all calls look different to the search.
 */

import { excerpt } from "../history/history.ts";
import { isHttpRequest, withHiddenHeaders } from "../workloads/http-calls.ts";
import type { TimedCall } from "./calls.ts";
import { isPlain, outputText } from "./data.ts";
import { type Call, ModelError } from "./model.ts";

type Fields = Readonly<Record<string, unknown>>;

/** Checks the calls without their hidden headers. If the model reads or names one, checks them again with headers. */
export function withHeadersIfUsed<Input, Output, Result>(
  calls: readonly Call<Input, Output>[],
  check: (calls: readonly Call<Input, Output>[]) => Result,
): Result {
  const changed = (change: (response: Output & Fields) => Output) =>
    calls.map((call) => (hasHiddenHeaders(call.output) ? { ...call, output: change(call.output) } : call));
  if (!calls.some((call) => hasHiddenHeaders(call?.output))) return check(calls);
  let isUsed = false;
  const interrupt = (): never => {
    isUsed = true;
    throw new ModelError("The model uses headers.");
  };
  try {
    const result = check(changed((response) => withHiddenHeaders(response, interrupt)));
    // The model may have caught the interruption.
    if (!isUsed) return result;
  } catch (error) {
    // It may also have missed the headers in a copy of a response. Any other error of it comes again.
    if (!(error instanceof ModelError)) throw error;
  }
  return check(changed((response) => ({ ...response, headers: response["headers"] })));
}

/** A model's output as it is compared: with the recorded headers in place of those that it does not name. @throws ModelError */
export function withOtherHeaders(output: unknown, { input, output: { value: seen } }: TimedCall<unknown, unknown>) {
  if (!(hasHeaders(output) || hasHeaders(seen)) || !isPlain(output)) return output;
  if (!(isPlain(input.value) && isHttpRequest(input.value))) return output;
  const { headers: named = {}, ...rest } = { ...output };
  if (!isPlain(seen)) return rest;
  const { headers: recorded } = seen;
  if (!isPlain(recorded)) {
    throw new ModelError("The model names headers, but this run is from a release that recorded none. Run it again.");
  }
  return { ...rest, headers: { ...recorded, ...headersOf(named) } };
}

/** The names of the headers in which a result of `withOtherHeaders` differs from a response; none if the rest differs too. */
export function wrongHeaders(expected: unknown, seen: unknown): readonly string[] {
  if (!isPlain(expected) || !isPlain(seen)) return [];
  const [{ headers: right, ...rest }, { headers: recorded, ...seenRest }] = [{ ...expected }, { ...seen }];
  if (!isPlain(right) || !isPlain(recorded) || outputText(rest) !== outputText(seenRest)) return [];
  return Object.keys(right).filter((name) => headerText(right, name) !== headerText(recorded, name));
}

/** `with etag: "7"`, or `without etag`. */
export function headerText(headers: unknown, name: string): string {
  const value = isPlain(headers) && Object.hasOwn(headers, name) ? headers[name] : undefined;
  if (value === undefined) return `without ${name}`;
  return `with ${name}: ${Array.isArray(value) ? JSON.stringify(value) : value}`;
}

/** The headers of a request that can explain its response, such as `with if-match: "7"`. Credentials are left out. */
export function requestHeaderTexts(headers: Fields = {}): readonly string[] {
  const names = Object.keys(headers).filter((name) => !/^(?:accept|content-type)$|authorization|api-?key/i.test(name));
  return names.map((name) => excerpt(headerText(headers, name)));
}

/** The headers that a model names, in the form of recorded ones. One that must be absent is `undefined`. */
function headersOf(named: unknown): Fields {
  if (!isPlain(named)) throw new ModelError('The headers of an output must be a plain object, such as { etag: "7" }.');
  const given = Object.entries(named).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given.map(([name, value]) => [name.toLowerCase(), headerValueOf(name, value)]));
}

function headerValueOf(name: string, value: unknown): string | readonly string[] | undefined {
  const values = [value ?? []].flat();
  if (!values.every((each) => typeof each === "string" || typeof each === "number")) {
    throw new ModelError(
      `An output of the model has a wrong value for the header "${excerpt(name)}". Give a string, a list of strings, ` +
        "or null if the header must be absent.",
    );
  }
  if (values.length === 0) return undefined;
  return name.toLowerCase() === "set-cookie" ? values.map(String) : values.join(", ");
}

function hasHeaders(value: unknown): boolean {
  return isPlain(value) && Object.prototype.propertyIsEnumerable.call(value, "headers");
}

function hasHiddenHeaders<Value>(value: Value): value is NonNullable<Value> & Fields {
  return isPlain(value) && Object.hasOwn(value, "headers") && !hasHeaders(value);
}
