/** The workloads `txn-list-append` and `txn-rw-register`. */

import { checkTransactions } from "../check/transactions.ts";
import type { Workload } from "./workload.ts";

/** Transactions that read lists and append to them. */
export const listTransactions: Workload = transactions("append", "lists");

/** Transactions that read and write registers. */
export const registerTransactions: Workload = transactions("w", "registers");

function transactions(write: "append" | "w", data: "lists" | "registers"): Workload {
  return {
    answers: { txn: { txn: "a list of steps, each as [function, key, value]" } },
    start: (random, { keyCount, writesPerKeyMax, transactionLengthMax }) => {
      const keys = Array.from({ length: keyCount }, (_, key) => ({ key, writes: 0 }));
      let keysUsed = keyCount;
      const step = () => {
        const place = random.pick(keys);
        if (random.chance(1, 2)) return ["r", place.key, null];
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
      };
    },
    judge: (calls, { consistencyModels }) => checkTransactions(calls, data, consistencyModels),
  };
}
