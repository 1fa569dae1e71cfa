/** Built-in experiments for tests in real time: the same faults and promises in a third of the time. */

import { builtInExperiment } from "../base/built-in.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { formatExperiment } from "../experiment/file/format.ts";
import type { Schedule, ScheduledFault } from "../experiment/model.ts";
import { planExperiment } from "../experiment/schedule.ts";

/** The time before the first fault, and after the last one. */
const pauseUs = 2_000_000;

/** The text of a built-in experiment in which each fault occurs only once. How long faults last and overlap does not change. */
export function condensedExperiment(name: string): string {
  const experiment = parseExperiment(builtInExperiment(name)?.text ?? "", name);
  const [first] = planExperiment(experiment);
  const byUs = (first?.atUs ?? 0) - pauseUs;
  const faults = experiment.faults.map((fault) => ({ ...fault, schedule: condensedSchedule(fault, byUs) }));
  const last = planExperiment({ ...experiment, faults }).at(-1);
  return formatExperiment({ ...experiment, faults, durationUs: (last?.atUs ?? 0) + pauseUs });
}

/** @param byUs how much earlier the fault occurs */
function condensedSchedule({ fault, schedule }: ScheduledFault, byUs: number): Schedule {
  if (schedule.kind === "once") return { ...schedule, atUs: schedule.atUs - byUs };
  const firstUs = schedule.firstUs - byUs;
  // A fault that affects each board in turn still affects all of them.
  const isInTurn = "target" in fault && fault.target.kind === "next";
  return isInTurn ? { ...schedule, firstUs } : { kind: "once", atUs: firstUs };
}
