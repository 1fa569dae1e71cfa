/** Each search and each shortcut by itself, beside the brute-force checker. */

import * as fc from "fast-check";
import { expect, inject, test } from "vitest";
import { createRandom, shuffled } from "../../../device/random.ts";
import { drawn } from "../histories.fixture.ts";
import { historyOf } from "../history/operations.ts";
import { randomHistory } from "../random-history.fixture.ts";
import { breadthFirst } from "./breadth-first/search.ts";
import { isLinearizable } from "./brute-force.fixture.ts";
import { Budget, checkLimits } from "./budget.ts";
import { denseHistory } from "./dense.fixture.ts";
import { depthFirst } from "./depth-first/search.ts";
import { planOf } from "./plan.ts";
import { explains } from "./replay.ts";
import { outcomeOf } from "./search.ts";
import { mutated, smallOptions } from "./small.fixture.ts";
import { findSourceless } from "./sources.ts";
import { decideUnique } from "./unique-values.ts";
import { searchAround } from "./window.ts";

const budget = () => new Budget(checkLimits, null);
const orderOf = ({ order }) => order.map(({ operation }) => operation);

const cases = (await fc.sample(fc.noBias(fc.integer()), { numRuns: inject("isThorough") ? 30_000 : 1_000 })).flatMap(
  (seed) => {
    const random = createRandom(seed);
    const changed = (options) => historyOf(mutated(randomHistory(random, options), random)).operations;
    // As in Jepsen's histories, a cas that fails shows nothing.
    const register = changed({ ...smallOptions(random), mix: { read: 2, write: 1, cas: 2 } }).filter(
      ({ result }) => result !== false,
    );
    return [denseHistory(random), changed(smallOptions(random)), register].map((operations) => ({
      operations,
      verdict: isLinearizable(operations) ? "valid" : "invalid",
    }));
  },
);

test.each([
  ["the breadth-first search", 100, 100, (all) => outcomeOf(breadthFirst(planOf(all), budget()))],
  ["the eager search", 100, 100, (all) => outcomeOf(depthFirst(planOf(all), budget(), "eager"))],
  ["the lazy search", 99, 50, (all) => outcomeOf(depthFirst(planOf(all), budget(), "lazy"))],
  ["the method for unique values", 20, 20, (all) => decideUnique(planOf(all))],
  ["the check of sources", 0, 20, (all) => findSourceless(planOf(all))],
  ["a window", 0, 10, (all) => outcomeOf(searchAround(all, all.at(-2)?.invokeLine ?? 0, budget()))],
])(
  "%s is never wrong, and decides %i in 100 valid and %i in 100 invalid histories",
  (_name, valid, invalid, decide) => {
    const decided = cases.filter(({ operations, verdict }) => {
      const outcome = decide(operations);
      if (outcome === null || outcome.verdict === "unknown") return false;
      const isRight = outcome.verdict === verdict && (verdict === "invalid" || explains(orderOf(outcome), operations));
      if (!isRight) expect.fail(`${outcome.verdict}: ${JSON.stringify(operations)}`);
      return true;
    });
    for (const [wanted, percent] of Object.entries({ valid, invalid })) {
      const [some, all] = [decided, cases].map((list) => list.filter(({ verdict }) => verdict === wanted).length);
      expect(100 * some, wanted).toBeGreaterThanOrEqual(percent * all);
    }
  },
);

test("given longer histories, then the searches agree, and their orders pass the replay", async () => {
  const property = fc.property(fc.integer(), (seed) => {
    const random = createRandom(seed);
    const options = { ...smallOptions(random), operations: 40, indefinitePercent: 8, values: 3 };
    const events = randomHistory(random, options);
    const { operations } = historyOf(random.chance(1, 2) ? events : mutated(events, random));
    const searches = [breadthFirst(planOf(operations), budget()), depthFirst(planOf(operations), budget(), "eager")];
    const outcomes = searches.map(outcomeOf).filter(({ verdict }) => verdict !== "unknown");
    expect(new Set(outcomes.map(({ verdict }) => verdict)).size).toBe(1);
    expect(outcomes.every((each) => each.verdict === "invalid" || explains(orderOf(each), operations))).toBe(true);
  });
  await fc.assert(property, { numRuns: inject("isThorough") ? 3_000 : 100 });
});

test("the replay accepts no order of an invalid history", () => {
  const random = createRandom("orders");
  const accepted = cases.filter(
    ({ operations, verdict }) =>
      verdict === "invalid" && operations.some((_, at) => explains(shuffled(operations, random, at + 1), operations)),
  );
  expect(accepted).toEqual([]);
});

test.each([
  ["contradicts real time", "a: |read 1||write 1|", [1, 0]],
  ["uses an operation twice", "a: |add 1?; b:        |read 2|", [0, 0, 1]],
  ["uses one that failed", "a: |write 1!; b:          |read 1|", [0, 1]],
  ["leaves out an acknowledged one", "a: |write 1||read null|", [1]],
  ["gives another result", "a: |write 1|; b: |read   1|", [1, 0]],
])("the replay rejects an order that %s", (_name, drawing, places) => {
  const { operations } = historyOf(drawn(drawing));
  expect(
    explains(
      places.map((place) => operations[place]),
      operations,
    ),
  ).toBe(false);
});
