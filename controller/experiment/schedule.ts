/**
 * Plans when each fault of an experiment begins and ends, independent of the bench and its leader. The same
 * experiment always gives the same plan. `agenda.ts` follows it during a run.
 */

import type { Experiment, Fault, ScheduledFault } from "./model.ts";

type Planned = Pick<Experiment, "faults" | "durationUs">;

/** One occurrence of a fault. */
export type Occurrence = {
  /** Its number among all occurrences, in the order of their begins. */
  readonly id: number;
  readonly fault: Fault;
  /** How many times this fault has occurred before. */
  readonly times: number;
  readonly beginUs: number;
  /** `null` for a momentary fault. */
  readonly endUs: number | null;
  /** The fault's line in the experiment's file. */
  readonly line: number;
};

/** One step of the plan. A flapping cable is cut at `begin`; each `turn` heals or cuts it. */
export type Step = {
  readonly atUs: number;
  readonly kind: "begin" | "turn" | "end";
  readonly occurrence: Occurrence;
};

/** All steps in their order, if no fault waits for its target. All faults end with the experiment. */
export function planExperiment(experiment: Planned): readonly Step[] {
  return inOrder(planOccurrences(experiment).flatMap(stepsOf));
}

/** All occurrences in the order of their begins and, at equal times, of the file. */
export function planOccurrences(experiment: Planned): readonly Occurrence[] {
  return experiment.faults
    .flatMap((scheduled) => occurrencesOf(scheduled, experiment.durationUs))
    .toSorted((one, other) => one.beginUs - other.beginUs)
    .map((occurrence, id): Occurrence => ({ ...occurrence, id }));
}

/** Sorts by time. At equal times, ends come first, then turns, then begins, each in the given order. */
export function inOrder(steps: readonly Step[]): Step[] {
  return steps.toSorted((one, other) => one.atUs - other.atUs || rank[one.kind] - rank[other.kind]);
}

/** The steps of one occurrence of a triggered fault. These are not in the plan, since only the run shows their times. */
export function planOccurrence(
  scheduled: ScheduledFault,
  { id, times, beginUs }: Pick<Occurrence, "id" | "times" | "beginUs">,
  durationUs: number,
): readonly Step[] {
  return stepsOf({ ...occurrenceAt(scheduled, times, beginUs, durationUs), id });
}

/** The largest number of steps that the plan can have, without creating it. */
export function countSteps(experiment: Planned): number {
  let steps = 0;
  for (const { fault, schedule, lastsUs } of experiment.faults) {
    const turns = fault.kind === "flap" && lastsUs !== null ? Math.ceil(lastsUs / halfOf(fault.periodUs)) : 0;
    steps += countTimes(schedule, experiment.durationUs) * (turns + (lastsUs === null ? 1 : 2));
  }
  return steps;
}

const rank = { end: 0, turn: 1, begin: 2 } as const;

function occurrencesOf(scheduled: ScheduledFault, durationUs: number) {
  const { schedule } = scheduled;
  if (schedule.kind === "triggered") return [];
  return Array.from({ length: countTimes(schedule, durationUs) }, (_, times) => {
    const beginUs = schedule.kind === "once" ? schedule.atUs : schedule.firstUs + times * schedule.everyUs;
    return occurrenceAt(scheduled, times, beginUs, durationUs);
  });
}

function occurrenceAt({ fault, lastsUs, line }: ScheduledFault, times: number, beginUs: number, durationUs: number) {
  const endUs = lastsUs === null ? null : Math.min(beginUs + lastsUs, durationUs);
  return { fault, times, beginUs, endUs, line };
}

function countTimes(schedule: ScheduledFault["schedule"], durationUs: number): number {
  if (schedule.kind === "once") return schedule.atUs < durationUs ? 1 : 0;
  if (schedule.kind === "triggered") return schedule.timesMax;
  const endUs = Math.min(schedule.untilUs, durationUs);
  const fitting = Math.max(0, Math.ceil((endUs - schedule.firstUs) / Math.max(schedule.everyUs, 1)));
  return Math.min(fitting, schedule.timesMax ?? fitting);
}

/** The begin of an occurrence, its turns and its end. */
export function stepsOf(occurrence: Occurrence): readonly [Step, ...Step[]] {
  const { fault, beginUs, endUs } = occurrence;
  const steps: [Step, ...Step[]] = [{ atUs: beginUs, kind: "begin", occurrence }];
  if (endUs === null) return steps;
  if (fault.kind === "flap") {
    const halfUs = halfOf(fault.periodUs);
    for (let atUs = beginUs + halfUs; atUs < endUs; atUs += halfUs) steps.push({ atUs, kind: "turn", occurrence });
  }
  steps.push({ atUs: endUs, kind: "end", occurrence });
  return steps;
}

function halfOf(periodUs: number): number {
  return Math.max(1, Math.floor(periodUs / 2));
}
