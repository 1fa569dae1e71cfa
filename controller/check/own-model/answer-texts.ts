/** The recorded answer of a call and the right ones, as an explanation shows them. */

import { isHttpRequest } from "../workloads/http-calls.ts";
import type { TimedCall } from "./calls.ts";
import { isPlain } from "./data.ts";
import { answerOf } from "./guarded-model.ts";
import { headerText, wrongHeaders } from "./http-headers.ts";

/** Whole texts. `expected` has no duplicates. */
export type AnswerTexts = { readonly got: string; readonly expected: readonly string[]; readonly showsHeader: boolean };

/** An HTTP response begins with its status: `200 {"id":1}`. It shows a header only if nothing else is wrong. */
export function answerTexts(call: TimedCall<unknown, unknown>, right: readonly unknown[]): AnswerTexts {
  const [input, seen] = [call.input.value, call.output.value];
  if (call.answer === null || !(isPlain(input) && isHttpRequest(input))) {
    return { got: call.answer ?? "?", expected: [...new Set(right.map(answerOf))], showsHeader: false };
  }
  const wrong = right.map((output) => wrongHeaders(output, seen));
  const names = [...new Set(wrong.flat())];
  // A body that is right everywhere would only displace the header.
  const showsBody = names.length === 0 || wrong.some(({ length }) => length === 0);
  const expected = right.map((output, at) => responseText(output, wrong[at] ?? [], showsBody));
  return { got: responseText(seen, names, showsBody), expected: [...new Set(expected)], showsHeader: names.length > 0 };
}

function responseText(response: unknown, names: readonly string[], showsBody: boolean): string {
  if (!isPlain(response)) return answerOf(response);
  const { headers, ...rest } = { ...response };
  const { status, body, ...others } = rest;
  if (typeof status !== "number" || answerOf(others) !== "{}") return answerOf(rest);
  const content = showsBody && body !== undefined ? [answerOf(body)] : [];
  return [status, ...content, ...names.map((name) => headerText(headers, name))].join(" ");
}
