/** Places two runs on one time axis. */

import type { Recovery } from "../../../experiment/analysis/recovery.ts";
import { type Branch, partedUs } from "../branch.ts";

/** A pair of values, one for run A and one for run B. */
export type Both<Value> = readonly [Value, Value];

/** How two runs are compared. */
export type Alignment = {
  /** The moment in each run that is drawn at zero on the axis. */
  readonly zeroUs: Both<number>;
  readonly zeroName: "first fault" | "start";
  /** What followed the first fault in which the runs can differ, or else their last common one; `null` without such a fault. */
  readonly recoveries: Both<Recovery | null>;
};

/** Aligns two runs at their first faults. Two branches of the same run stay aligned on their common past. */
export function align(runs: Both<Branch>): Alignment {
  const [one, other] = runs;
  const isSameRun = haveSameSetup(one, other);
  const parted = isSameRun ? partedUs(one, other) : 0;
  const fromUs = Number.isFinite(parted) ? parted : 0;
  const isOwn = ({ atUs }: Recovery): boolean => atUs >= fromUs;
  const hasOwnFault = runs.some(({ film }) => film.summary.recoveries.some(isOwn));
  const recoveryOf = ({ film: { summary } }: Branch) =>
    (hasOwnFault ? summary.recoveries.find(isOwn) : summary.recoveries.at(-1)) ?? null;
  const [a, b] = [recoveryOf(one), recoveryOf(other)];
  const first = isSameRun ? earlierOf(a, b) : null;
  const [zeroA, zeroB] = [first ?? a, first ?? b];
  return zeroA === null || zeroB === null
    ? { zeroUs: [0, 0], zeroName: "start", recoveries: [a, b] }
    : { zeroUs: [zeroA.atUs, zeroB.atUs], zeroName: "first fault", recoveries: [a, b] };
}

function earlierOf(a: Recovery | null, b: Recovery | null): Recovery | null {
  if (a === null || b === null) return a ?? b;
  return a.atUs <= b.atUs ? a : b;
}

/** Whether the tab simulates both runs, and they differ only in acts and rules. */
function haveSameSetup({ run: one }: Branch, { run: other }: Branch): boolean {
  const setupOf = ({ bench, experiment, seed, conditions }: Branch["run"]) =>
    JSON.stringify([bench, experiment, seed, conditions]);
  return one.recordedOn === undefined && other.recordedOn === undefined && setupOf(one) === setupOf(other);
}
