/** Merges the controller's records of a run in real time with those of the boards and the bench. */

import type { ExperimentBench } from "../base/bench.ts";
import { dateWaits, type ObservedWait } from "../experiment/analysis/date-waits.ts";
import { mergeEvents } from "../experiment/analysis/flight-events.ts";
import { countElections, isAnnounced, violationIn } from "../experiment/analysis/flight-findings.ts";
import { dateManualStep } from "../experiment/analysis/manual-cuts.ts";
import type { RealRun, RunEvent } from "../experiment/run-result.ts";
import { outageEvents } from "./broker-outages.ts";

/** The records of a run that has ended. */
export type Records = {
  /** When the run began, on the controller's clock. */
  readonly zeroUs: number;
  readonly run: Omit<RealRun, "kind" | "violation" | "elections" | "deaths">;
  readonly events: readonly RunEvent[];
  readonly waits: readonly ObservedWait[];
  /** The events of the boards' flight recorders. */
  readonly flight: readonly RunEvent[];
};

/** The whole run, and all its events in order of time. What completed after its end is left out. */
export function mergeRecords(
  bench: ExperimentBench,
  { zeroUs, run, flight, ...own }: Records,
): { readonly run: RealRun; readonly events: readonly RunEvent[] } {
  const isInTime = ({ atUs }: { readonly atUs: number }): boolean => atUs <= run.durationUs;
  const deaths = bench.deaths.map((death) => ({ ...death, atUs: Math.max(0, death.atUs - zeroUs) }));
  const died = deaths.map((death): RunEvent => ({ kind: "died", ...death }));
  const events = own.events.filter(isInTime);
  const dated = dateWaits(own.waits, mergeEvents(events, flight), bench.bench);
  const placed = events.map((event) => dated.get(event) ?? dateManualStep(event, flight, bench.bench));
  return {
    run: {
      kind: bench.kind,
      ...run,
      history: run.history.filter(isInTime),
      violation: violationIn(flight),
      elections: countElections(flight),
      deaths: deaths.filter((death) => !isAnnounced(death, flight)),
    },
    events: mergeEvents([...placed, ...died, ...outageEvents(bench, zeroUs, run.durationUs)], flight),
  };
}
