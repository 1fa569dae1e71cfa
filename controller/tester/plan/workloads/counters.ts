/** The workloads `g-counter` and `pn-counter`: in the end, every node reports the sum. */

import { magnitudeOf } from "../../../../device/node/exact-json.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import { type CounterHistory, checkCounter, lostDeltas } from "../../../check/workloads/counters.ts";
import { answered, readOnce, requested, type Workload } from "./workload.ts";

/** A counter that only grows. */
export const growOnlyCounter: Workload = counter(0);

/** A counter that can also decrease. */
export const counterWithDecrements: Workload = counter(-5);

function counter(deltaMin: number): Workload {
  return {
    answers: { add: {}, read: { value: "a whole number" } },
    start: (random) => ({
      next: () => (random.chance(1, 2) ? { type: "read" } : { type: "add", delta: random.between(deltaMin, 5) }),
      final: readOnce,
    }),
    losses: (calls) => lostDeltas(historyOf(calls)),
    judge: (calls) => checkCounter(calls, historyOf(calls)),
  };
}

function historyOf(calls: readonly Call[]): CounterHistory {
  return {
    adds: requested(calls, "add").map((call) => ({ delta: call.request["delta"], call })),
    reads: answered(calls, "read").map((call) => ({ value: Number(magnitudeOf(call.answer["value"])), call })),
  };
}
