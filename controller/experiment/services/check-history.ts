/** Checks the history of a run: by the search for one order, unless the workload's service replaces it. */

import { judge } from "../../check/check.ts";
import type { HistoryEvent } from "../../check/history/history.ts";
import { historyOf } from "../../check/history/operations.ts";
import { isContradictory } from "../../check/linearizability/contradiction.ts";
import type { PlannedRun } from "./findings.ts";
import { type Checker, type Service, serviceOf } from "./service.ts";

/** The checker of a run. */
export function checkerOf(services: readonly Service[], run: PlannedRun): Checker {
  return serviceOf(services, run.experiment.workload)?.checkerOf?.(run) ?? judge;
}

/** Whether a client has observed an answer that the run's checker refuses. */
export function hasWrongAnswer(
  services: readonly Service[],
  run: PlannedRun,
  events: readonly HistoryEvent[],
): boolean {
  const check = checkerOf(services, run);
  const history = historyOf(events);
  return check === judge ? isContradictory(history) : check(history).verdict === "invalid";
}
