/** A client that now and then follows another client's request with a malformed one, or with a stale read. */

import type { Administration, Reply, Request } from "../../device/transport/protocol.ts";
import type { BrokenInvariant } from "../checks/violation.ts";

const client = "careless";
/** The number of a request shows whether it must be refused. */
const wellFormed = { client, request: 0 } as const;
const malformed = { client, request: 1 } as const;
const requestsBetween = 7;

/** The careless client's request after one that `board` has received; `null` after most of them. */
export function carelessRequestAfter(
  { request }: Pick<Request, "request">,
  board: string,
): Request | Administration | null {
  if (request % requestsBetween !== 0) return null;
  const command = { type: "command", ...malformed, session: 1, firstPending: 1 } as const;
  const read = { op: "read", key: "register0" };
  const requests: readonly (Request | Administration)[] = [
    { type: "changeMembers", ...malformed, voters: [board], learners: [board] },
    { type: "query", ...wellFormed, machine: "kv", query: read, mode: "stale" },
    { ...command, machine: "kv", command: { op: "unknown" } },
    { type: "query", ...malformed, machine: "kv", query: null, mode: "linearizable" },
    { type: "changeMembers", ...malformed, voters: [], learners: [] },
    { ...command, machine: "unknown", command: null },
    { type: "transfer", ...malformed, to: "unknown" },
  ];
  return requests[(request / requestsBetween) % requests.length] ?? null;
}

/** Checks a reply, if it is to the careless client. */
export function checkCarelessReply(reply: Reply): BrokenInvariant | null {
  if (reply.client !== client || reply.request !== malformed.request || reply.outcome.kind !== "ok") return null;
  return { invariant: "a malformed request is refused", detail: "it answered with ok" };
}
