import { expect, test } from "vitest";
import { operatorMutants } from "./mutants.ts";
import { runOperatorScenario } from "./scenario.ts";

test.each(["push", "pull"] as const)(
  "given %s replication, then a cluster survives its operator",
  { timeout: 120_000 },
  (replication) => {
    expect([1, 2, 3, 4].map((seed) => runOperatorScenario(seed, replication))).toEqual([null, null, null, null]);
  },
);

test("given a directory that was provisioned by mistake and restarts before its first entry, then no check blames its voters", () => {
  expect(runOperatorScenario(189, "pull")).toBeNull();
});

test("given an empty directory that has joined while it was tried, then the operator removes it before going on", () => {
  expect(runOperatorScenario(429, "pull")).toBeNull();
});

test("given a disk that dies just as an unreplicated partition has moved to it, then no check blames the move", () => {
  expect(runOperatorScenario(540_146_850, "push")).toBeNull();
});

// Each seed has caught its mutant. It is tried first, which only saves time.
test.each([
  ["takes-its-voters-from-a-file", "only the log changes who votes", 6],
  ["gives-up-on-one-cards-word", "data is given up only to a working majority", 25],
  ["doubts-its-card-for-ever", "a cluster outlasts its owner's actions", 14],
  ["restores-its-old-identity", "cards from before a restore stay out", 25],
  ["restores-its-old-tokens", "tokens rise over a restore", 23],
  ["recovers-from-any-survivor", "acknowledged writes outlast the owner", 39],
  ["recovers-from-the-longest-log", "acknowledged writes outlast the owner", 39],
  ["takes-the-unreachable-for-dead", "only a lost majority is recovered", 39],
  ["completes-every-interrupted-restore", "only the owner's cluster answers", 29],
  ["serves-after-its-removal", "a removed board serves no client", 6],
  ["serves-beside-its-successor", "a replaced cluster serves no client", 75],
  ["lets-two-restores-serve", "one of two restores serves", 6],
  ["yields-to-replaced-boards", "a successor serves among former boards", 25],
  ["yields-to-a-stray-disk", "a stray disk stops no healthy cluster", 22],
  ["ignores-a-reported-successor", "a replaced cluster stays stopped", 6],
  ["stops-before-it-stores-why", "a replaced cluster stays stopped", 6],
  ["stops-before-it-stores-why", "a removed board serves no client", 98],
  ["leaves-before-it-is-drained", "a drain adds a copy before it drops one", 0],
  ["drops-a-replica-too-early", "a drain adds a copy before it drops one", 39],
  ["hands-over-without-its-tail", "a drain without faults loses nothing", 23],
  ["forgets-its-replication-factor", "topics regain their replication factor", 25],
  ["counts-a-partial-copy", "topics regain their replication factor", 0],
  ["distrusts-its-only-copy", "topics regain their replication factor", 29],
  ["deletes-its-only-copy", "an only copy is never deleted", 29],
  ["restores-from-one-replica", "a restore keeps every intact record", 23],
  ["stops-at-a-damaged-batch", "a restore keeps every intact record", 14],
  ["hides-its-losses", "records are lost only as a plan has named", 14],
])("given the mutant %s, then a scenario breaks: %s", { timeout: 120_000 }, (name, invariant, knownSeed) => {
  const { laws } = operatorMutants.find((mutant) => mutant.name === name);
  const seeds = [knownSeed, ...Array.from({ length: 60 }, (_, seed) => seed)];
  expect(seeds.some((seed) => runOperatorScenario(seed, "push", laws)?.invariant === invariant)).toBe(true);
});
