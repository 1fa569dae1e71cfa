/** Wall clocks without a time server: they start with different times, and jump when they are set. */

import type { Random } from "../../../device/random.ts";
import type { Bench } from "../../../hardware/bench.ts";
import type { ScheduledFault, Target } from "../model.ts";
import { drawJumpUs, named, once } from "./random-fault.ts";

/** Draws wrong clocks for half of the seeds: skews from the start, and jumps of which some are corrected later. */
export function drawWrongClocks(random: Random, bench: Bench, durationUs: number): readonly ScheduledFault[] {
  if (random.chance(1, 2)) return [];
  const boards = bench.boards.map(({ name }) => named(name));
  const skewed = random.chance(2, 3) ? boards.filter(() => random.chance(2, 3)) : [];
  const faults = skewed.map((target) => jump(target, drawJumpUs(random), 0));
  for (let count = random.between(skewed.length === 0 ? 1 : 0, 4); count > 0; count -= 1) {
    const [target, byUs, atUs] = [random.pick(boards), drawJumpUs(random), random.between(0, durationUs)];
    faults.push(jump(target, byUs, atUs));
    if (random.chance(1, 2)) faults.push(jump(target, -byUs, atUs + random.between(10_000, 5_000_000)));
  }
  return faults;
}

function jump(target: Target, byUs: number, atUs: number): ScheduledFault {
  return once({ kind: "clock-jump", target, byUs }, atUs, null);
}
