/** The failure of a hostile seed as a campaign handles it: the steps of its schedule take the place of faults. */

import type { Replication } from "../../../hardware/model.ts";
import { type Outcome, runHostileSeed } from "../../../sim/hostile/run.ts";
import type { Schedule } from "../../../sim/hostile/steps.ts";
import type { Laws } from "../../../sim/laws.ts";
import type { Failure } from "./seed-run.ts";

/** The failure of a schedule; `null` if there is none. Boards share no clock, so it has no time. */
export function failureOf({ violation }: Outcome): Failure | null {
  return violation === null ? null : { by: violation.invariant, detail: violation.detail, atUs: null };
}

/** The schedule in which a seed fails, with only the steps of these numbers (from 1). */
export function failingSchedule(
  seed: number,
  laws: Laws,
  replication: Replication,
  numbers: readonly number[],
): Schedule {
  return withSteps(runHostileSeed(seed, laws.rules, replication).last, numbers);
}

/** The schedule with only the steps of these numbers. */
export function withSteps({ setup, steps }: Schedule, numbers: readonly number[]): Schedule {
  return { setup, steps: numbers.flatMap((number) => steps[number - 1] ?? []) };
}
