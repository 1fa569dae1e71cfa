import * as fc from "fast-check";
import { expect, test } from "vitest";

// Importing seed.ts here would hide a setup file that is missing, or that configures another instance of fast-check.
test("a property runs with the seed of the setup file", async () => {
  const failing = fc.assert(fc.property(fc.nat(), () => false));
  // fast-check keeps 32 bits of a seed.
  const expected = Number(process.env["ADRIFT_TEST_SEED"] ?? 1) | 0;
  await expect(failing).rejects.toThrow(new RegExp(`\\bseed:\\s${expected},`));
});
