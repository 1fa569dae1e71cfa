/** The actions of a stored simulated run: unlike a real bench, the simulator reports only the steps of its faults. */

import type { BenchAction } from "../base/bench-action.ts";
import type { StepEvent } from "../experiment/run-result.ts";

/** The actions of a step on cables, switches and brokers. A flapping cable counts as cut until the fault ends. */
export function actionsOfStep({ fault, step, targets, withholds }: StepEvent): readonly BenchAction[] {
  if (step === "turn" || withholds !== undefined) return [];
  const begins = step === "begin";
  switch (fault.kind) {
    case "cut":
    case "flap":
    case "split":
    case "isolate":
      return targets.map((cable) => (begins ? { kind: "cut", cable, direction: "both" } : { kind: "heal", cable }));
    case "switch-off":
      return targets.map((name) => ({ kind: begins ? "switchOff" : "switchOn", switch: name }));
    case "broker-down":
      return targets.map((broker) =>
        begins ? { kind: "stopBroker", broker, loses: [] } : { kind: "startBroker", broker },
      );
    default:
      return [];
  }
}
