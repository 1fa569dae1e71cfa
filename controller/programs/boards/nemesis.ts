/** The faults of learners' nodes on boards: which are possible, and those of `--nemesis` as an experiment's faults. */

import { createRandom, type Random } from "../../../device/random.ts";
import type { Bench } from "../../../hardware/model.ts";
import type { Fault, FaultKind, ScheduledFault } from "../../experiment/model.ts";
import { planExperiment, type Step } from "../../experiment/schedule.ts";
import type { NodeFaultKind } from "../../workload/trial-result.ts";
import { drawFault } from "../faults.ts";
import { nodeBench } from "../node-bench.ts";
import type { TrialSettings } from "../trial-types.ts";

/** Other faults need a simulated network, disk or clock. */
export const faultsOnBoards: readonly (FaultKind | NodeFaultKind)[] = [
  ...(["partition", "cut", "flap", "split", "isolate", "one-way"] as const),
  ...(["crash", "pause", "power-cut", "wipe", "replace"] as const),
];

/** The steps of an experiment's faults, or of those that are drawn from the seed, at the times of `DrawnFaults`. */
export function stepsOnBoards(settings: Omit<TrialSettings, "isRealTime">): readonly Step[] {
  const { faults: kinds, faultIntervalUs: lastsUs, durationUs, bench, seed, steps } = settings;
  if (kinds.length === 0) return steps;
  const random = createRandom(seed).fork("nemesis");
  const faults: ScheduledFault[] = [];
  const first = random.between(0, kinds.length);
  for (let atUs = Math.round(lastsUs / 2); atUs < durationUs; atUs += 2 * lastsUs) {
    const kind = kinds[(first + faults.length) % kinds.length] ?? "partition";
    faults.push({ fault: faultOf(kind, bench, random), schedule: { kind: "once", atUs }, lastsUs, line: 0 });
  }
  return planExperiment({ faults, durationUs });
}

function faultOf(kind: NodeFaultKind, bench: Bench, random: Random): Fault {
  if (kind === "one-way") {
    const target = { kind: "named", names: [random.pick(bench.boards).name] } as const;
    return { kind, target, loses: random.pick(["incoming", "outgoing"] as const) };
  }
  const { beginning } = drawFault(kind, nodeBench(bench), random);
  const names = beginning.flatMap((action) =>
    "cable" in action ? action.cable : "board" in action ? action.board : [],
  );
  return { kind: kind === "crash" || kind === "pause" ? kind : "cut", target: { kind: "named", names } };
}
