/** The faults that a trial of a learner's nodes was asked for, but cannot have. */

import { createRandom } from "../../device/random.ts";
import type { Bench } from "../../hardware/model.ts";
import { type Judged, kept } from "../check/workloads/calls.ts";
import { effectsOf } from "../experiment/actions.ts";
import type { Occurrence, Step } from "../experiment/schedule.ts";
import { faultActions } from "../planner/fault-actions.ts";
import type { NodeFaultKind } from "../workload/trial-result.ts";

/** The faults of a trial: those of `--nemesis`, which take turns, and the steps of an experiment. */
export type AskedFaults = {
  readonly bench: Bench;
  readonly durationUs: number;
  readonly faults: readonly NodeFaultKind[];
  readonly faultIntervalUs: number;
  readonly steps: readonly Step[];
};

/** An undecided promise if a fault cannot happen, a remark if one run is too short for all kinds, and otherwise nothing. */
export function judgeFaults(asked: AskedFaults, isVirtualTime: boolean): readonly Judged[] {
  const { bench, durationUs, faults, faultIntervalUs, steps } = asked;
  const firsts = steps.flatMap(({ kind, occurrence }) =>
    kind === "begin" && occurrence.times === 0 ? occurrence : [],
  );
  const betweenNodes = bench.boards.length > 1 ? [] : faults.filter((kind) => kind !== "crash" && kind !== "pause");
  const turns = faults.length === 0 ? 0 : Math.ceil((durationUs - faultIntervalUs / 2) / (2 * faultIntervalUs));
  const moreTurns = "Raise --time-limit, or lower --nemesis-interval.";
  const reasons = [
    ...firsts.flatMap((occurrence) => whyNot(occurrence, bench, isVirtualTime)),
    ...betweenNodes.map((kind) => `The fault "${kind}" did not happen: it needs at least two nodes.`),
    ...(faults.length > 0 && turns <= 0 ? [`The run ended before its first fault. ${moreTurns}`] : []),
  ];
  if (reasons.length > 0) return [{ name: "faults", verdict: "unknown", reason: reasons.join(" "), calls: [] }];
  if (turns >= faults.length) return [];
  return [kept("faults", `A run has time for only ${turns} of the ${faults.length} kinds of faults. ${moreTurns}`)];
}

function whyNot({ fault, line }: Occurrence, bench: Bench, isVirtualTime: boolean): readonly string[] {
  const missed = `The fault "${fault.kind}" of line ${line} did not happen`;
  if (!isVirtualTime && (fault.kind === "clock-drift" || fault.kind === "clock-jump")) {
    return [`${missed}: a program in real time has this machine's clock.`];
  }
  const boards = bench.boards.map(({ name }) => name);
  // A run that finds no leader reports that itself.
  const view = { boards, leader: boards[0] ?? null, voters: boards };
  const surroundings = { bench, view, random: createRandom(0), times: 0 };
  const { effects } = effectsOf(fault, surroundings, faultActions);
  return effects.length === 0 ? [`${missed}: this bench has nothing that it could affect.`] : [];
}
