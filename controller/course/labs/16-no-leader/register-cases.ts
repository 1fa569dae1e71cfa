/** The small case that shows whether a register keeps its promise. */

import type { Json } from "../../../../device/json.ts";
import type { Call, ClientRequest, SmallCase } from "../../../../sim/nodes/surprises.ts";
import { judge } from "../../../check/check.ts";
import type { HistoryEvent } from "../../../check/history/history.ts";
import { historyOf } from "../../../check/history/operations.ts";

/**
 * `majority`: a read sees every write that had finished before. `atomic`: all reads and writes happen in one order that
 * every client could have seen.
 */
export type RegisterPromise = "majority" | "atomic";

/** A read that begins while the write is on its way. */
const readAt = (node: string): ClientRequest => ({ node, body: { type: "read", key: "x" }, pauseMs: 3 });

/** A write at n1, and meanwhile a read at n2 and then one at n3. A node that dies is one whose messages are all late. */
export const registerCase: SmallCase = {
  ids: ["n1", "n2", "n3"],
  clients: [[{ node: "n1", body: { type: "write", key: "x", value: "new" } }], [readAt("n2"), readAt("n3")]],
  surprises: ["late"],
};

/** Why these reads and writes of one key are not linearizable; `null` if they are. */
export function judgeOrder({ calls }: { readonly calls: readonly Omit<Call, "node" | "view">[] }): string | null {
  const events = calls.flatMap((call, number): readonly HistoryEvent[] => {
    // A process may not go on after a call without an answer, so each call has its own.
    const op = call.body.type === "write" ? "write" : "read";
    const operation = { process: `call ${number}`, op, key: "x" } as const;
    const invoke = { ...operation, type: "invoke", value: call.body["value"], atUs: call.sentUs } as const;
    if (call.answeredUs === null) return [invoke];
    return [invoke, { ...operation, type: "ok", result: readValue(call), atUs: call.answeredUs }];
  });
  const { verdict, reason } = judge(historyOf(events.sort((one, other) => one.atUs - other.atUs)));
  return verdict === "valid" ? null : reason;
}

/** The value that a read returned; `null` if there was none. */
export function readValue({ answer }: Pick<Call, "answer">): Json {
  return answer?.["value"] ?? null;
}
