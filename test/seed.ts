/** Sets the seed of all property tests. It is fixed, so that a run can be repeated; `ADRIFT_TEST_SEED` selects other cases. */

import * as fc from "fast-check";

/** The seed, for tests that draw their cases without fast-check. */
export const testSeed = parseSeed(process.env["ADRIFT_TEST_SEED"]);

fc.configureGlobal({ seed: testSeed });

function parseSeed(text = "1"): number {
  if (/^-?\d+$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text);
  throw new RangeError(`ADRIFT_TEST_SEED must be a whole number such as 42, not "${text}".`);
}
