/** Every harm to every kind of file. Each gets two of its 24 variants by the seed, or all with `ADRIFT_CARDS=all`. */

import { expect, test } from "vitest";
import { createRandom } from "../../../device/random.ts";
import { testSeed } from "../../../test/seed.ts";
import { failureWith, harmsToFiles, variantsOf } from "./bad-disk.fixture.ts";

test.each(harmsToFiles)("given $files.name of one board, $harm, then each board later leads with all data", (harm) => {
  const random = createRandom(`${testSeed} ${harm.files.name} ${harm.harm}`);
  const all = variantsOf(harm);
  // The first four let the bad disk meet the board that is behind.
  const sample = [random.pick(all.slice(0, 4)), random.pick(all.slice(4))];
  for (const disk of process.env.ADRIFT_CARDS === "all" ? all : sample) {
    const seed = random.between(0, 1_000_000);
    expect(failureWith(disk, seed), JSON.stringify({ ...disk, seed })).toBeNull();
  }
});
