/** The workloads `txn-list-append` and `txn-rw-register`. */

import type { Call } from "../../../check/workloads/calls.ts";
import { lostAppends, lostOverwrites } from "../../../check/workloads/losses.ts";
import { checkTransactions } from "../../../check/workloads/transactions.ts";
import { answered, type Workload } from "./workload.ts";

/** Transactions that read lists and append to them. */
export const listTransactions: Workload = transactions("append", "lists");

/** Transactions that read and write registers. */
export const registerTransactions: Workload = withZeroForAbsent(transactions("w", "registers"));

/** Go's maps return 0 for a missing key. Maelstrom accepts that, and no client writes 0, so it counts as `null`. */
function withZeroForAbsent(workload: Workload): Workload {
  const isZero = ([kind, , value]: readonly unknown[]) => kind === "r" && value === 0;
  const withNull = (call: Call): Call => {
    const steps: readonly (readonly unknown[])[] = call.outcome === "ok" ? call.answer?.["txn"] : [];
    if (!steps.some(isZero)) return call;
    return {
      ...call,
      answer: { ...call.answer, txn: steps.map((step) => (isZero(step) ? step.with(2, null) : step)) },
    };
  };
  return { ...workload, judge: (calls, settings) => workload.judge(calls.map(withNull), settings) };
}

function transactions(write: "append" | "w", data: "lists" | "registers"): Workload {
  return {
    answers: { txn: { txn: "a list of steps, each as [function, key, value]" } },
    start: (random, { keyCount, writesPerKeyMax, transactionLengthMax }) => {
      const keys = Array.from({ length: keyCount }, (_, key) => ({ key, writes: 0 }));
      let keysUsed = keyCount;
      const writtenKeys: number[] = [];
      const step = () => {
        const place = random.pick(keys);
        if (random.chance(1, 2)) return ["r", place.key, null];
        if (place.writes === 0) writtenKeys.push(place.key);
        place.writes += 1;
        const written = [write, place.key, place.writes];
        if (place.writes === writesPerKeyMax) {
          Object.assign(place, { key: keysUsed, writes: 0 });
          keysUsed += 1;
        }
        return written;
      };
      return {
        next: () => ({
          type: "txn",
          txn: Array.from({ length: random.between(1, transactionLengthMax + 1) }, step),
        }),
        final: () => null,
        readBack: () =>
          Array.from({ length: Math.ceil(writtenKeys.length / transactionLengthMax) }, (_, at) => {
            const some = writtenKeys.slice(at * transactionLengthMax, (at + 1) * transactionLengthMax);
            return { type: "txn", txn: some.map((key) => ["r", key, null]) };
          }),
      };
    },
    losses: (calls) => {
      const accesses = answered(calls, "txn").flatMap((call) => {
        const steps: readonly (readonly unknown[])[] = call.answer["txn"];
        return steps.map(([kind, key, value]) => ({ isWrite: kind === write, key, value: value || null, call }));
      });
      return data === "lists" ? lostAppends(accesses) : lostOverwrites(accesses, "each node");
    },
    judge: (calls, { consistencyModels }) => checkTransactions(calls, data, consistencyModels),
  };
}
