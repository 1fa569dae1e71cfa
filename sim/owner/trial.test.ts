import { expect, test } from "vitest";
import { ownerMutants } from "./mutants.ts";
import { runOwnerTrial } from "./trial.ts";

test.each(["push", "pull"] as const)("given %s replication, then a cluster survives its owner", (replication) => {
  expect([1, 2, 3, 4].map((seed) => runOwnerTrial(seed, replication))).toEqual([null, null, null, null]);
});

test("given an empty card that has joined while it was tried, then the owner removes it before going on", () => {
  expect([584_469_421, 291_984_767].map((seed) => runOwnerTrial(seed, "pull"))).toEqual([null, null]);
});

test.each([
  ["takes-its-voters-from-a-file", "only the log changes who votes"],
  ["gives-up-on-one-cards-word", "data is given up only to a working majority"],
  ["doubts-its-card-for-ever", "a cluster outlasts its owner's actions"],
  ["counts-the-absent-as-updated", "a format waits for all members"],
  ["restores-its-old-identity", "cards from before a restore stay out"],
  ["restores-its-old-tokens", "tokens rise over a restore"],
  ["recovers-from-any-survivor", "acknowledged writes outlast the owner"],
])("given the mutant %s, then a trial breaks: %s", { timeout: 120_000 }, (name, invariant) => {
  const { laws } = ownerMutants.find((mutant) => mutant.name === name);
  const seeds = Array.from({ length: 60 }, (_, seed) => seed);
  expect(seeds.some((seed) => runOwnerTrial(seed, "push", laws)?.invariant === invariant)).toBe(true);
});
