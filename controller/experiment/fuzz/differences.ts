/** Draws how the boards of a scenario differ. */

import type { Random } from "../../../device/random.ts";
import type { Bench } from "../../../hardware/bench.ts";
import type { Differences } from "../../../sim/cluster/differences.ts";

/** If there is a quota, some boards get a larger or a smaller one. */
export function drawDifferences(random: Random, { boards }: Bench, quotaBytes: number | undefined): Differences {
  const quotas = (bytes: number) =>
    boards.filter(() => random.chance(1, 3)).map(({ name }) => [name, random.between(bytes - 400, 2 * bytes)] as const);
  return { quotaBytes: quotaBytes === undefined ? {} : Object.fromEntries(quotas(quotaBytes)) };
}
