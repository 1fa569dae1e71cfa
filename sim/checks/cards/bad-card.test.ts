import { expect, test } from "vitest";
import { mutantNamed } from "../../mutants.ts";
import { failureWith, harmsToFiles, variantsOf } from "./bad-card.fixture.ts";

test.each([
  ["the card", "from another cluster", "knows-its-cluster-by-name"],
  ["the log's folder", "from an older copy", "trusts-a-restored-card"],
  ["a partition's oldest segment", "deleted", "takes-a-loss-for-retention"],
  ["a partition", "deleted", "leads-without-comparing"],
])("given %s of a leader, %s, then nothing is lost, except by the mutant %s", (name, harm, mutant) => {
  const [card] = harmsToFiles.filter((each) => each.files.name === name && each.harm === harm).flatMap(variantsOf);
  expect(card).toMatchObject({ order: ["bad", "behind", "intact"], isRunning: false });
  expect(failureWith(card, 1)).toBeNull();
  expect(failureWith(card, 1, mutantNamed(mutant).laws)).not.toBeNull();
});
