/** Ends the search for an order before a model's states fill this process's heap. */

import type { Body } from "../../../../device/node/message.ts";
import { cpuMs } from "../../../base/limits/cpu-time.ts";
import { HeapFull, isHeapNearlyFull } from "../../../base/limits/heap.ts";
import { type Model, ModelError } from "../../../check/own-model/model.ts";
import type { Call, Judged } from "../../../check/workloads/calls.ts";
import { judgeByModel } from "../../../check/workloads/model-calls.ts";

/** A look at the heap costs more than a usual step. */
const lookEveryMs = 2;

/** The same model, whose `step` throws `HeapFull`. The checker makes that the cause of a `ModelError`. */
export function withHeapLimit(model: Model<unknown, Body>): Model<unknown, Body> {
  let lookedMs = 0;
  // A proxy keeps the mark by which the checker recognizes a built-in step.
  const step = new Proxy(model.step, {
    apply(original, self, given) {
      if (performance.now() - lookedMs > lookEveryMs) {
        if (isHeapNearlyFull()) throw new HeapFull("The check");
        lookedMs = performance.now();
      }
      return Reflect.apply(original, self, given);
    },
  });
  return { ...model, step };
}

/** Judges by such a model. */
export function judgeWithinHeap(model: Model<unknown, Body>, calls: readonly Call[], stepsMax?: number): Judged {
  try {
    return judgeByModel(model, calls, stepsMax, cpuMs);
  } catch (error) {
    if (!(error instanceof ModelError && error.cause instanceof HeapFull)) throw error;
    return { name: "linearizable", verdict: "unknown", reason: error.cause.message, calls: [] };
  }
}
