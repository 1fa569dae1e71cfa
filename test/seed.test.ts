import fc from "fast-check";
import { expect, test } from "vitest";

// Importing seed.ts here would hide a setup file that is missing, or that configures another instance of fast-check.
test("a property runs with the seed of the setup file", () => {
  const run = fc.check(fc.property(fc.nat(), () => true));
  // fast-check keeps 32 bits of a seed.
  expect(run.seed).toBe(Number(process.env["ADRIFT_TEST_SEED"] ?? 1) | 0);
});
