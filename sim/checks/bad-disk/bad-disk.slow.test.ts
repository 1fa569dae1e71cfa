import { expect, test } from "vitest";
import { mutantNamed } from "../../mutants.ts";
import { failureWith, harmsToFiles, variantsOf } from "./bad-disk.fixture.ts";

// Only about half of all seeds expose the first mutant.
test.each([
  ["the card", "from another cluster", "knows-its-cluster-by-name", 6],
  ["the log's folder", "from an older copy", "trusts-a-restored-card"],
  ["a partition's oldest segment", "deleted", "takes-a-loss-for-retention"],
  ["a partition", "deleted", "leads-without-comparing"],
])("given %s of a leader, %s, then nothing is lost, except by the mutant %s", (name, harm, mutant, seed = 1) => {
  const [disk] = harmsToFiles.filter((each) => each.files.name === name && each.harm === harm).flatMap(variantsOf);
  expect(disk).toMatchObject({ order: ["bad", "behind", "intact"], isRunning: false });
  expect(failureWith(disk, seed)).toBeNull();
  expect(failureWith(disk, seed, mutantNamed(mutant).laws)).not.toBeNull();
});
