import * as fc from "fast-check";
import { describe, expect, inject, it, test } from "vitest";
import { createRandom, type Random } from "../../../device/random.ts";
import { drawn } from "../histories.fixture.ts";
import type { HistoryEvent } from "../history/history.ts";
import { historyOf, type Operation } from "../history/operations.ts";
import { randomHistory } from "../random-history.fixture.ts";
import { breadthFirst } from "./breadth-first/search.ts";
import { isLinearizable } from "./brute-force.fixture.ts";
import { Budget, checkLimits } from "./budget.ts";
import { denseHistory } from "./dense.fixture.ts";
import { linearize } from "./linearize.ts";
import { planOf } from "./plan.ts";
import { outcomeOf } from "./search.ts";
import { mutated, small, smallOptions } from "./small.fixture.ts";
import { searchRelaxed } from "./window.ts";

function verdictOn(operations: readonly Operation[], doubted?: ReadonlySet<Operation>, beginning = "absent"): string {
  const budget = new Budget(checkLimits, null);
  if (doubted === undefined) return linearize(operations, budget).verdict;
  return outcomeOf(searchRelaxed({ operations, doubted, beginning }, budget)).verdict;
}

function breadthFirstOn(operations: readonly Operation[], budget: Budget) {
  return outcomeOf(breadthFirst(planOf(operations), budget));
}

/** Expects a verdict of the search, and of the brute-force checker. */
function expectVerdict(drawing: string, verdict: string): void {
  const { operations } = historyOf(drawn(drawing));
  expect(verdictOn(operations)).toBe(verdict);
  expect(breadthFirstOn(operations, new Budget(checkLimits, null)).verdict).toBe(verdict);
  expect(isLinearizable(operations)).toBe(verdict === "valid");
}

describe("classic histories of one key", () => {
  it.each<[string, string, string]>([
    ["no operations", "", "valid"],
    ["a read of what was written", "a: |write 1| ; b:           |read 1|", "valid"],
    ["a read of a key that is not there", "a: |read null|", "valid"],
    ["a read of a value that was never written", "a: |write 1| ; b:           |read 2|", "invalid"],
    ["a stale read", "a: |write 1| |write 2| ; b:                    |read 1|", "invalid"],
    ["an old value read while the new one is written", "a: |write 1| |write    2| ; b:           |read 1|", "valid"],
    [
      "new value, then old value, during the write",
      "a: |write 1||write            2| ; b:          |read 2||read 1|",
      "invalid",
    ],
    ["a read from the future", "a: |read 1|            ; b:          |write 1|", "invalid"],
    ["a lost update", "a: |add 1 = 1| ; b:              |add 1 = 1|", "invalid"],
    ["an add that counted twice", "a: |add 1 = 1| ; b:               |read 2|", "invalid"],
    [
      "write skew: both swapped from the same value",
      "a: |cas 0 1 = true |; b: |cas 0 2 = true |; c: |write 0|",
      "invalid",
    ],
    ["two swaps in a row", "a: |cas 0 1 = true |; b: |cas 1 2 = true |; c: |write 0|", "valid"],
    ["a swap that should have failed", "a: |write 1|; b:             |cas 2 3 = true|", "invalid"],
    ["a swap that should not have failed", "a: |write 1|; b:             |cas 1 3 = false|", "invalid"],
    ["a swap to itself that failed", "a: |write 1|; b:             |cas 1 1 = false|", "invalid"],
    ["a lost append", 'a: |append "a"||append "b"|; b:                          |read "b"|', "invalid"],
    ["appends whose order shows later", 'a: |append "a"|; b: |append "b"|; c:                    |read "ba"|', "valid"],
    [
      "appends whose order fails a swap",
      'a: |append "a"|; b: |append "b"|; c:              |cas "ab" "" = false|',
      "valid",
    ],
    ["an append with a result", 'a: |append "a" = "a"|; b: |append "b" = "ba"|', "invalid"],
    ["an empty append makes a text of an absent key", 'a: |append ""||read ""|', "valid"],
    ["an empty append that left the key absent", 'a: |append ""||read null|', "invalid"],
    [
      "an empty append with an unknown outcome, observed",
      'a: |append ""?; b:              |read null||read ""|',
      "valid",
    ],
    ["a delete that found an empty text", 'a: |append ""||delete = true|', "valid"],
    ["a delete that missed an empty text", 'a: |append ""||delete = false|', "invalid"],
    ["a swap from an empty text", 'a: |append ""||cas "" "z" = true|', "valid"],
    ["a delete that found something", "a: |write 1||delete = true||delete = false||read null|", "valid"],
    ["a second delete that found a value", "a: |write 1||delete = true||delete = true|", "invalid"],
    ["an add to a text", 'a: |write "x"||add 1 = 1|', "invalid"],
    ["objects with their fields in another order", 'a: |write {"p":1,"q":[2]}||read {"q":[2],"p":1}|', "valid"],
  ])("%s", (_name, drawing, verdict) => expectVerdict(drawing, verdict));
});

describe("operations with an unknown outcome", () => {
  it.each<[string, string, string]>([
    ["a write that is never seen", "a: |write 1?; b:           |read null|", "valid"],
    ["a write that is seen much later", "a: |write 1?; b:          |write 2||read 2||read 2||read 1|", "valid"],
    ["a write that takes effect and is undone", "a: |write 1?; b:         |write 2||read 1||read 2|", "invalid"],
    ["a write that is seen before it began", "a:            |write 1?; b: |read 1|", "invalid"],
    ["two writes, seen one after the other", "a: |write 1?; b: |write 2?; c:          |read 1||read 2|", "valid"],
    [
      "two writes, one of them seen again",
      "a: |write 1?; b: |write 2?; c:         |read 1||read 2||read 1|",
      "invalid",
    ],
    ["the same write twice, seen twice", "a: |write 1?; b: |write 1?; c:        |read 1||write 2||read 1|", "valid"],
    [
      "the same write twice, seen three times",
      "a: |write 1?; b: |write 1?; c:        |read 1||write 2||read 1||write 2||read 1|",
      "invalid",
    ],
    ["an add that may have counted", "a: |add 5?; b:        |add 1 = 1||add 1 = 7|", "valid"],
    ["an add that counted twice", "a: |add 5?; b:        |add 1 = 1||add 1 = 12|", "invalid"],
    ["a swap that let another happen", "a: |cas null 1?; b:          |cas 1 2 = true|", "valid"],
    ["a write that failed and was seen", "a: |write 1!; b:          |read 1|", "invalid"],
    ["a read without an answer", "a: |read?; b:          |write 1||read 1|", "valid"],
  ])("%s", (_name, drawing, verdict) => expectVerdict(drawing, verdict));
});

/** Each of these histories needs one condition of the search: without it, the verdict is another. */
describe("operations that take effect before they complete", () => {
  const valid: Readonly<Record<string, string>> = {
    "an old value, read during a newer write that lasts": `
      a: |read               2|
      b:  |write                  2|
      c:     |write 1|
      d:                              |read 1|`,
    "the same, but the old write completes before its read": `
      a: |read                      2|
      b:  |write          2|
      c:     |write 1|
      d:                              |read 1|`,
    "the same, but the outcome of the old write is unknown": `
      a: |read               2|
      b:  |write 2?
      c:     |write 1|
      d:                              |read 1|`,
    "a write that lets a swap happen": `
      a: |write           1|
      b:    |cas 1 2 = true|`,
    "a write with an unknown outcome that lets a swap happen": `
      a: |write 1?
      b:            |cas 1 2 = true|`,
    "a write and a swap with unknown outcomes, observed together": `
      a: |write 1?
      b: |cas 1 2?
      c:             |read 2|`,
    "a write and a swap before a newer write that lasts": `
      a: |write                         1|
      b:  |cas 1 2 =                true|
      c:     |write 3|
      d:                                     |read 3|`,
    "an add, read during a newer write": `
      a: |read               1|
      b:  |add 1?
      c:      |write 2|`,
    "an append that makes a swap fail": `
      a: |append "x"|
      b:             |append                  "y"|
      c:                |cas "x" "z" = false|`,
    "a write that a delete finds, before an add that may be lost": `
      a: |delete     = true|
      b:   |write                  2|
      c:                     |add 3?`,
    "the same, but the outcome of the write is unknown": `
      a: |delete              = true|
      b:   |write 2?
      c:                              |add 3?`,
    "an append that a delete finds": `
      a: |append           "x"|
      b:    |delete = true|`,
    "an add with an unknown outcome that a delete finds": `
      a: |add 3?
      b:          |delete = true|`,
  };
  const invalid: Readonly<Record<string, string>> = {
    "an old value, but its write began after the newer one": `
      a: |read                       2|
      b:  |write 1|
      c:             |write                  2|
      d:                                  |read 1|`,
    "the same, but the outcome of the late write is unknown": `
      a: |read                       2|
      b:  |write 1|
      c:             |write 2?
      d:                                  |read 1|`,
    "an old value, but its read began after the newer write": `
      a: |write                   2|
      b:   |write 1|
      c:             |read                     2|
      d:                                           |read 1|`,
    "a write that is seen again after it was overwritten": `
      a: |write                                          2|
      b:   |read 2|
      c:             |write 3|
      d:                        |read              2|
      e:                            |write 1|`,
    "the same, but the outcome of the write is unknown": `
      a: |write 2?
      b:             |read 2|
      c:                       |write 3|
      d:                                  |read              2|
      e:                                      |write 1|`,
    "two writes that are seen three times": `
      a: |write 1?
      b: |write                                              1|
      c:           |read 1||write 2||read 1||write 2||read 1|`,
    "an unwritten value, read during two writes": `
      a: |write                   2|
      b:  |read              9|
      c:     |write 1|`,
    "the same, but one write completes before the read": `
      a: |write             2|
      b:  |read                      9|
      c:   |write 1|`,
    "the same, but the outcome of that write is unknown": `
      a: |write 2?
      b:  |read              9|
      c:     |write 1|
      d:                           |write 2||read 2|`,
    "a swap that would need a write not to have happened yet": `
      a: |write 1|
      b:           |write              2|
      c:              |cas 1 3 = true|
      d:                                   |read 3|`,
    "an append that counted twice": `
      a: |append                                   "x"|
      b:   |append "y" = "xy"||append "y" = "xyxy"|`,
  };
  it.each(Object.entries(valid))("%s: valid", (_name, drawing) => expectVerdict(drawing, "valid"));
  it.each(Object.entries(invalid))("%s: invalid", (_name, drawing) => expectVerdict(drawing, "invalid"));

  it.each([
    ["a delete finds its value", "a: |delete              = true|; b:   |add 2 = 2|", "b"],
    [
      "a read shows their order",
      'a: |append           "a"|; b:   |append "b"|; c:                        |read "ab"|',
      "ab",
    ],
  ])("given doubted operations, when %s, then they have happened", (_name, drawing, clients) => {
    const { operations } = historyOf(drawn(drawing));
    const doubted = new Set(operations.filter(({ process }) => clients.includes(process)));
    expect(verdictOn(operations, doubted)).toBe("valid");
  });
});

/** One add after another. A third of them get no answer, and half of those take effect later. */
function lateAdds(random: Random): readonly HistoryEvent[] {
  const late: { readonly from: number; readonly amount: number }[] = [];
  let sum = 0;
  return Array.from({ length: 150 }, (_, place) => place).flatMap((place): readonly HistoryEvent[] => {
    const isLost = random.chance(1, 3);
    const amount = random.between(1, 10);
    const call = { process: `c${place}`, op: "add", key: "x", value: amount, atUs: place } as const;
    for (const each of late.filter(({ from }) => from === place)) sum += each.amount;
    if (!isLost) sum += amount;
    else if (random.chance(1, 2)) late.push({ from: place + random.between(1, 60), amount });
    const end = isLost ? ({ ...call, type: "info" } as const) : ({ ...call, type: "ok", result: sum } as const);
    return [{ ...call, type: "invoke" }, end];
  });
}

test("the breadth-first search explores only what can matter", () => {
  const budget = new Budget(checkLimits, null);
  for (let seed = 0; seed < 300; seed += 1) {
    const random = createRandom(`dense ${seed}`);
    const options = { ...smallOptions(random), clients: 6, operations: 20 };
    breadthFirstOn(historyOf(mutated(randomHistory(random, options), random)).operations, budget);
  }
  // Each condition that only saves work saves some of it here.
  expect(budget.explored).toBeLessThanOrEqual(6_727);
});

describe("limits", () => {
  it("given a low limit, when the search reaches it, then the verdict is unknown and names the limit", () => {
    const options = { ...small, clients: 12, operations: 300, mix: { read: 1, write: 1, cas: 1 }, values: 3 };
    const { operations } = historyOf(randomHistory(createRandom("room"), options));
    expect(verdictOn(operations)).toBe("valid");
    const limits = { ...checkLimits, configurationsMax: 10 };
    expect(linearize(operations, new Budget(limits, null))).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining("more than 10 configurations"),
    });
  });

  it("given many lost adds and a sum of some of them, when searched, then it gives up before it runs out of memory", () => {
    const adds = Array.from({ length: 40 }, (_, index) => 1_000_000 + 7 ** (index % 19) * (index + 3));
    const seen = adds.reduce((sum, amount, index) => (index % 2 === 0 ? sum + amount : sum), 0);
    const history = adds.map((amount, index) => `c${index}: |add ${amount}?`).join(";");
    const { operations } = historyOf(drawn(`${history}; r:                              |read ${seen}|`));
    const budget = new Budget({ ...checkLimits, frontierMax: 1_000 }, null);
    expect(breadthFirstOn(operations, budget)).toMatchObject({ verdict: "unknown" });
    expect(budget.explored).toBeLessThan(20_000);
    for (const limits of [{ frontierMax: 10 }, { frontierMax: 1_000, valuesMax: 1_000 }]) {
      const ofAll = new Budget({ ...checkLimits, ...limits }, null);
      expect(linearize(operations, ofAll)).toMatchObject({ verdict: "unknown" });
      expect(ofAll.explored).toBeLessThan(20_000);
    }
  });

  it("given a sum to which some of many lost adds contributed late, then few configurations suffice", () => {
    const { operations } = historyOf(lateAdds(createRandom("sums 94")));
    const budget = new Budget(checkLimits, null);
    expect(linearize(operations, budget)).toMatchObject({ verdict: "valid" });
    expect(budget.explored).toBeLessThan(2_000);
  });

  it("given concurrent adds whose results show their order, then lost adds cause no search", () => {
    const lost = [2, 3, 4, 5, 6, 7, 8, 9].map((amount) => `lost${amount}: |add ${amount}?`);
    // Each is open from the beginning, and the first in order completes last.
    const chain = Array.from({ length: 14 }, (_, place) => {
      const call = `add 5 = ${5 * (place + 1)}`;
      return `c${place}: |${call.padEnd(40 - place)}|`;
    });
    const { operations } = historyOf(drawn([...lost, ...chain].join(";")));
    const budget = new Budget(checkLimits, null);
    expect(linearize(operations, budget)).toMatchObject({ verdict: "valid" });
    expect(budget.explored).toBeLessThan(200);
  });

  it("given too many unobserved values, when searched, then the verdict is unknown and names the limit", () => {
    const drawing = "a: |add 1?; b: |add 2?; c: |add 4?; d: |add 8?; r:           |read 11|";
    const { operations } = historyOf(drawn(drawing));
    expect(verdictOn(operations)).toBe("valid");
    expect(breadthFirstOn(operations, new Budget({ ...checkLimits, valuesMax: 1 }, null))).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining("more than 1 values"),
    });
  });

  it("given a clock, when the time limit is reached, then the verdict is unknown", () => {
    let nowMs = 0;
    const clock = (): number => {
      nowMs += 1_000;
      return nowMs;
    };
    const options = { ...small, clients: 20, operations: 4_000, values: 20 };
    const { operations } = historyOf(randomHistory(createRandom("clock"), options));
    const budget = new Budget({ ...checkLimits, durationMsMax: 2_000 }, clock);
    expect(linearize(operations, budget)).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining("time"),
    });
  });
});

describe("compared with the brute-force checker", () => {
  /** How many times more histories are tried than in the quick tests. */
  const factor = inject("isThorough") ? 10 : 1;

  it("given a correct object, when clients overlap, crash and time out, then the history is valid", async () => {
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const random = createRandom(seed);
        const { operations } = historyOf(randomHistory(random, smallOptions(random)));
        expect(verdictOn(operations)).toBe("valid");
      }),
      { numRuns: factor * 200 },
    );
  });

  it("given a history in which results were changed and events moved, then both checkers agree", async () => {
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const random = createRandom(seed);
        const { operations } = historyOf(mutated(randomHistory(random, smallOptions(random)), random));
        expect(verdictOn(operations)).toBe(isLinearizable(operations) ? "valid" : "invalid");
      }),
      { numRuns: factor * 600 },
    );
  });

  it("given tiny histories with arbitrary results, then both checkers agree, after little work", () => {
    const random = createRandom("dense");
    for (let count = 0; count < factor * 10_000; count += 1) {
      const operations = denseHistory(random);
      const { verdict } = linearize(operations, new Budget({ ...checkLimits, configurationsMax: 10_000 }, null));
      if (verdict !== (isLinearizable(operations) ? "valid" : "invalid")) expect.fail(JSON.stringify(operations));
    }
  });

  it("given later operations that are impossible from any state, then the whole history is invalid", async () => {
    let impossible = 0;
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const random = createRandom(seed);
        const { operations } = historyOf(mutated(randomHistory(random, smallOptions(random)), random));
        const from = random.pick(operations)?.invokeLine ?? 0;
        const later = operations.filter(
          ({ outcome, completeLine }) => outcome === "info" || (completeLine !== null && completeLine > from),
        );
        const begun = new Set(later.filter(({ invokeLine, outcome }) => invokeLine < from && outcome === "ok"));
        const seen = later.filter((each) => !begun.has(each) || (each.op !== "read" && each.result !== false));
        const verdict = verdictOn(seen, begun, "any");
        if (verdict !== "invalid") return;
        impossible += 1;
        expect(isLinearizable(operations)).toBe(false);
      }),
      { numRuns: factor * 400 },
    );
    expect(impossible).toBeGreaterThan(factor);
  });

  it("given doubted operations, then the verdict is valid if any choice of them is", async () => {
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const random = createRandom(seed);
        const { operations } = historyOf(mutated(randomHistory(random, smallOptions(random)), random));
        const known = operations.filter(
          ({ op, outcome, result }) => outcome === "ok" && op !== "read" && result !== false,
        );
        const doubted = new Set(known.filter(() => random.chance(1, 2)));
        const some = choices(operations, doubted).some(isLinearizable);
        expect(verdictOn(operations, doubted)).toBe(some ? "valid" : "invalid");
      }),
      { numRuns: factor * 200 },
    );
  });
});

/** All histories in which each doubted operation either happened, with an unknown result, or did not happen. */
function choices(operations: readonly Operation[], doubted: ReadonlySet<Operation>): (readonly Operation[])[] {
  let histories: (readonly Operation[])[] = [[]];
  for (const operation of operations) {
    const happened = histories.map((history) => [...history, operation]);
    const silent = histories.map((history) => [...history, { ...operation, result: undefined }]);
    histories = doubted.has(operation) ? [...histories, ...silent] : happened;
  }
  return histories;
}
