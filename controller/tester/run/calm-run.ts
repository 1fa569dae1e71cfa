/** Runs without faults, from which a test learns how to plan its runs. They decide no verdict. */

import type { RunSettings, TestSettings } from "../plan/settings.ts";
import type { RecordedRun } from "./result.ts";

/** Replaces the faults of any settings. */
export const noFaults = { faults: [], hasAllFaults: false, scheduled: [], recorded: undefined } as const;

/** Long enough for an election. */
const survey = { durationUs: 5_000_000, requestsPerSecondAtNode: 10 } as const;
/** Always the same, so that a seed gives the same run whichever seed its test began with. */
const seed = 1;

/** The settings of a run without faults and without an ending. */
export function withoutFaults(settings: TestSettings): RunSettings {
  return { ...settings, ...noFaults, seed, skipsEnding: true };
}

/** The run before a series, which shows how soon the nodes serve and which of them the others depend on. */
export function surveyOf(settings: TestSettings): RunSettings {
  const requestsPerSecond = survey.requestsPerSecondAtNode * settings.bench.boards.length;
  return { ...withoutFaults(settings), durationUs: survey.durationUs, requestsPerSecond };
}

/** The time from the start of such a run until its first success. If there was none, a guess. */
export function warmUpUsOf({ calls, beganAtUs }: RecordedRun): number {
  return calls.find(({ outcome }) => outcome === "ok")?.completedAtUs ?? (beganAtUs ?? 0) + 2 * survey.durationUs;
}
