/** The workload `kafka`: logs of records, from which clients read by offset. */

import { checkRecords, type OffsetAndRecord } from "../check/records.ts";
import { answered, type Workload } from "./workload.ts";

type Offsets = { readonly [log: string]: number };

/** Clients send records, poll from their offsets, commit them, and sometimes resume from the committed offsets. */
export const recordLogs: Workload = {
  answers: {
    send: { offset: "a number" },
    poll: { msgs: "an object with a list of [offset, message] for each key" },
    commit_offsets: {},
    list_committed_offsets: { offsets: "an object with a number for each key" },
  },
  start: (random, { keyCount }) => {
    const logs = Array.from({ length: keyCount }, (_, log) => String(log));
    const positions = new Map<number, Offsets>();
    const beginning = Object.fromEntries(logs.map((log) => [log, 0]));
    let records = 0;
    return {
      next: (client) => {
        const offsets = positions.get(client) ?? beginning;
        if (random.chance(1, 2)) {
          records += 1;
          return { type: "send", key: random.pick(logs), msg: records };
        }
        if (random.chance(3, 4)) return { type: "poll", offsets };
        if (random.chance(1, 3)) return { type: "list_committed_offsets", keys: logs };
        const processed = Object.entries(offsets).filter(([, next]) => next > 0);
        if (processed.length === 0) return { type: "poll", offsets };
        return { type: "commit_offsets", offsets: Object.fromEntries(processed.map(([log, next]) => [log, next - 1])) };
      },
      completed: (client, { request, answer, outcome }) => {
        if (outcome !== "ok" || answer === null) return;
        if (request.type === "poll") positions.set(client, after(request["offsets"], answer["msgs"]));
        if (request.type === "list_committed_offsets") positions.set(client, { ...beginning, ...answer["offsets"] });
      },
      final: (previous) => {
        if (previous === null) return { type: "poll", offsets: beginning };
        const { request, answer, outcome } = previous;
        if (outcome !== "ok" || answer === null) return null;
        const next = after(request["offsets"], answer["msgs"]);
        const isAtEnd = logs.every((log) => next[log] === request["offsets"][log]);
        return isAtEnd ? null : { type: "poll", offsets: next };
      },
    };
  },
  judge: (calls) =>
    checkRecords(calls, {
      sends: calls
        .filter(({ request }) => request.type === "send")
        .map((call) => ({
          log: call.request["key"],
          record: call.request["msg"],
          offset: call.outcome === "ok" ? call.answer?.["offset"] : null,
          call,
        })),
      polls: answered(calls, "poll").map((call) => ({
        from: call.request["offsets"],
        records: call.answer["msgs"],
        call,
      })),
    }),
};

/** Where to continue after these records. */
function after(offsets: Offsets, records: { readonly [log: string]: readonly OffsetAndRecord[] }): Offsets {
  const next = Object.entries(records).flatMap(([log, list]) => {
    const last = list.at(-1)?.[0];
    return last === undefined ? [] : [[log, last + 1] as const];
  });
  return { ...offsets, ...Object.fromEntries(next) };
}
