/** Draws how the boards of a scenario differ. */

import type { Random } from "../../../device/random.ts";
import type { Bench } from "../../../hardware/bench.ts";
import type { Differences } from "../../../sim/cluster/differences.ts";
import { drawWithEnds } from "./ranges.ts";

/** If there is a quota, some boards get a larger or a smaller one. All boards are up to date after `durationUs`. */
export function drawDifferences(
  random: Random,
  { boards }: Bench,
  quotaBytes: number | undefined,
  durationUs: number,
): Differences {
  const quotas = (bytes: number) =>
    boards.filter(() => random.chance(1, 3)).map(({ name }) => [name, random.between(bytes - 400, 2 * bytes)] as const);
  const outdated = Array.from({ length: random.chance(1, 12) ? random.between(1, 5) : 0 }, () => {
    const fromUs = random.between(0, durationUs);
    return [fromUs, Math.min(durationUs, fromUs + drawWithEnds(random, 100_000, 1_500_000))] as const;
  });
  return { quotaBytes: quotaBytes === undefined ? {} : Object.fromEntries(quotas(quotaBytes)), outdated };
}
