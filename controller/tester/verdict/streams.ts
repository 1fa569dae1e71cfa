/** The calls that a server has answered with a stream, of which the model file has asked to read nothing. */

import { count } from "../../base/words.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { isOpenStream } from "../../check/workloads/http-calls.ts";
import { kindsOf } from "../clients/recovery/baseline.ts";

/** The calls that could have succeeded. No call to the route of such a stream can. If none has succeeded, all remain. */
export function withoutUnreadStreams(calls: readonly Call[]): readonly Call[] {
  const routes = new Set(calls.filter(isUnreadStream).map(routeOf));
  if (routes.size === 0 || calls.every(({ outcome }) => outcome !== "ok")) return calls;
  return calls.filter((call) => call.outcome === "ok" || "readEvents" in call.request || !routes.has(routeOf(call)));
}

/** A caveat if there are any. */
export function unreadStreamCaveats(calls: readonly Call[]): readonly string[] {
  const streams = calls.filter(isUnreadStream);
  const [first] = streams;
  if (first === undefined) return [];
  return [
    `${count(streams.length, "request")}, such as "${routeOf(first)}", got a stream that did not end, so the model could not ` +
      "check it. To check its first events, add readEvents: 1 or more to the request.",
  ];
}

function isUnreadStream({ request, answer }: Call): boolean {
  return answer !== null && isOpenStream(answer) && !("readEvents" in request);
}

function routeOf({ request }: Call): string {
  return kindsOf(request)[0] ?? "";
}
