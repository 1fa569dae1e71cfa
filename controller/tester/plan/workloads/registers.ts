/** The workload `lin-kv`: a linearizable key-value store. */

import type { Json } from "../../../../device/json.ts";
import { type Body, errorCodes } from "../../../../device/node/message.ts";
import type { HistoryEvent } from "../../../../sim/cluster/history.ts";
import { judge } from "../../../check/check.ts";
import { historyOf } from "../../../check/history/operations.ts";
import { broken, type Call, type Judged } from "../../../check/workloads/calls.ts";
import { type Access, lostOverwrites } from "../../../check/workloads/losses.ts";
import type { Workload } from "./workload.ts";

/** How many keys clients use at a time, and how many requests each gets before another replaces it. */
const keysAtATime = 4;
const requestsPerKey = 120;
/** The keys of each `writeApart`, and the first of all these. Each costs a final read at each node. */
const keysApart = 12;
const firstKeyApart = 1_000_000;

/** Reads, writes, and compare-and-swaps. */
export const linearizableStore: Workload = {
  answers: { read: { value: "anything" }, write: {}, cas: {} },
  patienceMs: 1_000,
  answeringErrors: {
    read: [errorCodes.keyDoesNotExist],
    cas: [errorCodes.keyDoesNotExist, errorCodes.preconditionFailed],
  },
  start: (random) => {
    let requests = 0;
    let latest = 0;
    const values = new Map<number, Json>();
    const written = new Set<number>();
    const apart = { isOn: false, firstKey: firstKeyApart };
    return {
      writeApart: (isOn) => {
        apart.isOn = isOn;
        if (!isOn) apart.firstKey += keysApart;
      },
      next: () => {
        if (apart.isOn) {
          latest += 1;
          const key = apart.firstKey + (latest % keysApart);
          written.add(key);
          return { type: "write", key, value: latest };
        }
        const key =
          Math.floor(requests / (requestsPerKey * keysAtATime)) * keysAtATime + random.between(0, keysAtATime);
        requests += 1;
        if (random.chance(1, 2)) return { type: "read", key };
        latest += 1;
        written.add(key);
        if (random.chance(1, 2)) return { type: "write", key, value: latest };
        // Most of these succeed, unless another client was faster.
        const from = random.chance(1, 8) ? random.between(0, latest) : (values.get(key) ?? 0);
        return { type: "cas", key, from, to: latest };
      },
      completed: (_client, { request, answer, outcome }) => {
        if (outcome !== "ok" || answer?.type === "error") return;
        values.set(request["key"], request["to"] ?? request["value"] ?? answer?.["value"] ?? null);
      },
      final: () => null,
      readBack: () => Array.from(written, (key) => ({ type: "read", key })),
    };
  },
  losses: (calls) => lostOverwrites(calls.flatMap(accessOf), "real time"),
  forbidsOldReads: true,
  judge: judgeRegisters,
};

/** Judges whether these reads, writes and swaps are linearizable. */
export function judgeRegisters(calls: readonly Call[]): Judged {
  const { events, callOf } = registerHistory(calls);
  const { verdict, reason, operations } = judge(historyOf(events));
  if (verdict !== "invalid") return { name: "linearizable", verdict, reason, calls: [] };
  const shown = operations.flatMap(({ invokeLine }) => callOf.get(invokeLine) ?? []);
  return broken("linearizable", reason, shown);
}

/** The calls as the events of a `history.jsonl`, and the call of each invocation by its line. */
export function registerHistory(calls: readonly Call[]): {
  readonly events: readonly HistoryEvent[];
  readonly callOf: ReadonlyMap<number, Call>;
} {
  const unordered = calls.flatMap((call) => {
    const { client: process, request, answer, node: board, outcome, invokedAtUs } = call;
    const completedAtUs = call.completedAtUs ?? call.gaveUpAtUs ?? null;
    const { op, value } = operationOf(request);
    const common = { process, op, key: String(request["key"]), ...(value !== undefined && { value }) };
    const invocation = { event: { ...common, type: "invoke", atUs: invokedAtUs } as const, call };
    if (completedAtUs === null) return [invocation];
    const isRead = request.type === "read";
    const hasError = answer?.type === "error";
    const result = isRead ? (hasError ? null : answer?.["value"]) : !hasError;
    const type = outcome === "info" && isRead ? "fail" : outcome;
    const details = {
      ...(type === "ok" && op !== "write" && { result }),
      ...(answer !== null && type !== "info" && { board }),
    };
    return [invocation, { event: { ...common, type, ...details, atUs: completedAtUs } as const, call }];
  });
  // A call that starts at the instant when another ends counts as concurrent with it.
  const rank = ({ event }: { readonly event: HistoryEvent }) => (event.type === "invoke" ? 0 : 1);
  unordered.sort((one, other) => one.event.atUs - other.event.atUs || rank(one) - rank(other));
  return {
    events: unordered.map(({ event }) => event),
    callOf: new Map(unordered.flatMap(({ event, call }, at) => (event.type === "invoke" ? [[at + 1, call]] : []))),
  };
}

function accessOf(call: Call): readonly Access[] {
  const { request, answer, outcome } = call;
  const isWrite = request.type !== "read";
  if (outcome !== "ok" || (isWrite && answer?.type === "error")) return [];
  return [
    { isWrite, key: request["key"], value: request["to"] ?? request["value"] ?? answer?.["value"] ?? null, call },
  ];
}

function operationOf(request: Body): Pick<HistoryEvent, "op" | "value"> {
  if (request.type === "write") return { op: "write", value: request["value"] };
  return request.type === "cas" ? { op: "cas", value: [request["from"], request["to"]] } : { op: "read" };
}
