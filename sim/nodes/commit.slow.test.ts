import { describe, expect, test } from "vitest";
import {
  byConsensus,
  byCoordinator,
  byGuess,
  onePhaseCommit,
  twoPhaseCommit,
} from "../../device/algorithms/commit/index.ts";
import type { Program } from "../../device/node/index.ts";
import { findSmallestFailure, type Judge, runWith, type SmallCase, type SurpriseKind } from "./surprises.ts";

/** n2 pays n3. Both have 100. */
function transferOf(amount: number, ...surprises: SurpriseKind[]): SmallCase {
  return {
    ids: ["n1", "n2", "n3"],
    clients: [[{ node: "n1", body: { type: "transfer", changes: { n2: -amount, n3: amount } } }]],
    surprises,
    view: { type: "read" },
    outageMs: 1_500,
    settleMs: 5_000,
  };
}

const judge: Judge = ({ views, dead }) => {
  const shards = ["n2", "n3"];
  const locked = shards.filter((id) => views.get(id).isLocked);
  const waiting = locked.filter((id) => !dead.has(id));
  if (waiting.length > 0) return `locked: ${waiting}`;
  if (new Set([...views.values()].flatMap(({ outcome }) => outcome ?? [])).size > 1) return "two outcomes";
  const sum = views.get("n2").balance + views.get("n3").balance;
  return sum === 200 || locked.length > 0 ? null : `the sum is ${sum}`;
};

function failureOf(program: Program, small: SmallCase, surprisesMax = 2) {
  const { failure } = findSmallestFailure(program, small, judge, surprisesMax);
  return failure && [failure.problem, ...failure.run.surprises.map((at) => failure.run.places[at])];
}

const coordinatorDies = { kind: "dies", node: "n1" };

describe.each([
  ["the coordinator", twoPhaseCommit(byCoordinator), 2],
  ["consensus", twoPhaseCommit(byConsensus), 1],
])("two-phase commit, decided by %s", (_, program, surprisesMax) => {
  test.each([
    [30, [70, 130]],
    [100, [0, 200]],
    [101, [100, 100]],
  ])("given a transfer of %i, then the balances are %j", (amount, balances) => {
    const { views } = runWith(program, transferOf(amount), []);
    expect(["n2", "n3"].map((id) => views.get(id).balance)).toEqual(balances);
  });

  test.each([30, 150])("a transfer of %i is atomic, and ends once all nodes run", (amount) => {
    const small = transferOf(amount, "late", "lost", "repeated", "overdue", "restarts", "down");
    expect(failureOf(program, small, surprisesMax)).toBeNull();
  });
});

test("one phase fails without a surprise if a shard refuses, and otherwise if the coordinator dies", () => {
  expect(failureOf(onePhaseCommit, transferOf(150))).toEqual(["two outcomes"]);
  expect(failureOf(onePhaseCommit, transferOf(30, "dies"))).toMatchObject(["the sum is 170", coordinatorDies]);
});

test.each([
  ["abort", 30],
  ["commit", 150],
] as const)("a timeout that guesses %s fails after one overdue message", (guess, amount) => {
  const failure = failureOf(twoPhaseCommit(byGuess(guess)), transferOf(amount, "overdue"));
  expect(failure).toMatchObject(["two outcomes", { kind: "overdue" }]);
});

test("a shard stays locked while the coordinator is dead, unless consensus decides", () => {
  expect(failureOf(twoPhaseCommit(byCoordinator), transferOf(30, "dies"))).toMatchObject([
    "locked: n2",
    coordinatorDies,
  ]);
  expect(failureOf(twoPhaseCommit(byConsensus), transferOf(30, "dies", "overdue", "restarts"))).toBeNull();
});
