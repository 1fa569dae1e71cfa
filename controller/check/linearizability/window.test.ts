import * as fc from "fast-check";
import { expect, inject, test } from "vitest";
import { createRandom } from "../../../device/random.ts";
import { drawn } from "../histories.fixture.ts";
import { historyOf } from "../history/operations.ts";
import { randomHistory } from "../random-history.fixture.ts";
import { Budget, checkLimits } from "./budget.ts";
import { outcomeOf } from "./search.ts";
import { smallOptions } from "./small.fixture.ts";
import { searchRelaxed, windowOf } from "./window.ts";

const verdictOf = (all, believed) =>
  outcomeOf(searchRelaxed(windowOf(all, believed), new Budget(checkLimits, null))).verdict;

test.each([
  ["an unanswered cas may have brought the value", "|cas 1 2?", "valid"],
  ["nothing can have brought the value", "|cas 1 3?", "invalid"],
])(
  "given a failed cas before a read of its value, when %s, then the verdict is right",
  (_name, unanswered, verdict) => {
    const { operations } = historyOf(drawn(`a: |write 1| |cas 2 4 = false| |read 2|; b:           ${unanswered}`));
    const afterWrite = operations.filter(({ op, outcome }) => op !== "write" && outcome === "ok");
    expect(verdictOf(operations, afterWrite)).toBe(verdict);
  },
);

test("no window of a valid history is contradictory", async () => {
  const manyCas = { operations: 8, mix: { read: 1, write: 1, cas: 4 }, values: 3, indefinitePercent: 20 };
  const property = fc.property(fc.noBias(fc.integer()), fc.boolean(), (seed, hasManyCas) => {
    const random = createRandom(seed);
    const { operations } = historyOf(randomHistory(random, { ...smallOptions(random), ...(hasManyCas && manyCas) }));
    const answered = operations.filter(({ outcome }) => outcome === "ok");
    for (const start of answered.keys()) {
      const rest = answered.slice(start);
      for (const believed of [rest, rest.filter(() => random.chance(2, 3))]) {
        expect(verdictOf(operations, believed)).not.toBe("invalid");
      }
    }
  });
  await fc.assert(property, { numRuns: inject("isThorough") ? 30_000 : 1_000 });
});
