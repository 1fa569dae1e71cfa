/** The calls that a server has answered with a stream, of which the model file has asked to read nothing. */

import { count } from "../../base/words.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { isOpenStream } from "../../check/workloads/http-calls.ts";

/** The calls that could have succeeded. If none has, all remain. */
export function withoutUnreadStreams(calls: readonly Call[]): readonly Call[] {
  return calls.some(({ outcome }) => outcome === "ok") ? calls.filter((call) => !isUnreadStream(call)) : calls;
}

/** A caveat if there are any. */
export function unreadStreamCaveats(calls: readonly Call[]): readonly string[] {
  const streams = calls.filter(isUnreadStream);
  const [first] = streams;
  if (first === undefined) return [];
  return [
    `${count(streams.length, "request")}, such as "${first.request["method"]} ${first.request["path"]}", got a stream that did not end, so the model could not ` +
      "check it. To check its first events, add readEvents: 1 or more to the request.",
  ];
}

function isUnreadStream({ request, answer }: Call): boolean {
  return answer !== null && isOpenStream(answer) && !("readEvents" in request);
}
