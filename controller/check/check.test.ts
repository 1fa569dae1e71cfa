import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createRandom } from "../../device/random.ts";
import { checkHistory } from "./check-events.ts";
import { drawn } from "./histories.fixture.ts";
import type { HistoryEvent } from "./history/history.ts";
import { historyOf } from "./history/operations.ts";
import { isLinearizable } from "./linearizability/brute-force.fixture.ts";
import { progressOf, recoveryAfter } from "./progress.ts";
import { type RandomHistoryOptions, randomHistory } from "./random-history.fixture.ts";

const busy: RandomHistoryOptions = {
  clients: 6,
  keys: 2,
  operations: 400,
  mix: { read: 3, write: 2, cas: 1 },
  indefinitePercent: 5,
  failPercent: 5,
  values: 5,
  appendResults: false,
};

describe("the verdict", () => {
  it("given a correct history, when checked, then it is valid and its statistics are right", () => {
    const events = randomHistory(createRandom("valid"), busy);
    const verdict = checkHistory(events);
    expect(verdict).toMatchObject({ verdict: "valid", operations: [], diagram: "" });
    expect(verdict.checks.map(({ name, verdict }) => [name, verdict])).toEqual([
      ["linearizable", "valid"],
      ["exactly-once", "valid"],
    ]);
    expect(verdict.statistics).toMatchObject({ events: events.length, operations: 400, keys: 2 });
    expect(JSON.parse(JSON.stringify(verdict))).toMatchObject({ verdict: "valid" });
  });

  it("given a stale read, when checked, then the verdict and its diagram show three operations", () => {
    const verdict = checkHistory(
      drawn(`a: |write 1|          |write 2|            |write 3|
             b:           |read 1|         |read 2|                |read 2|`),
    );
    expect(verdict.verdict).toBe("invalid");
    expect(verdict.diagram).toBe(
      ["a  write x 2   ├──┤", "a  write x 3         ├──┤", "b  read x → 2              ├──┤"].join("\n"),
    );
    expect(verdict.reason).toMatch(/These 3 operations on key "x" contradict each other/);
  });

  it("given a read of a value that was never written, when checked, then the verdict shows only that read", () => {
    const verdict = checkHistory(drawn("a: |write 1||read 7||write 2|"));
    expect(verdict.operations).toMatchObject([{ op: "read", result: 7 }]);
    expect(verdict.reason).toMatch(/a observed "read x → 7", which no operation/);
  });

  it("given low limits, when checked, then the verdict is unknown and names the limit", () => {
    const verdict = checkHistory(randomHistory(createRandom("narrow"), busy), { limits: { configurationsMax: 5 } });
    expect(verdict).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining("more than 5 configurations"),
    });
  });
});

describe("the reason of the verdict", () => {
  it("given no operation, one, or more, when valid, then the reason is grammatical", () => {
    expect(checkHistory([]).reason).toMatch(/^The history has no operations/);
    expect(checkHistory(drawn("a: |write 1|")).reason).toMatch(/^The only operation on 1 key can/);
    expect(checkHistory(drawn("a: |write 1||read 1|")).reason).toMatch(/^Each of 2 operations on 1 key can/);
  });

  it("given control characters in names, when invalid, then reason and diagram print them escaped", () => {
    const nasty = "\u001b[2J\n\u009b";
    const stale = drawn("a: |add 1 = 1|; b:           |read 2|", nasty);
    for (const history of [stale, drawn("a: |write 1||read 7|", nasty)]) {
      const { reason, diagram } = checkHistory(
        history.map((event) => ({ ...event, process: `${nasty}${event.process}` })),
      );
      for (const text of [reason, ...diagram.split("\n")]) {
        expect(text).toContain("\\u001b[2J\\u000a\\u009b");
        expect(text).not.toMatch(/\p{Cc}/u);
      }
    }
  });

  it("given very long names, when invalid, then the diagram fits on a page", () => {
    const { diagram } = checkHistory(drawn("a: |write 1||read 7|", "k".repeat(10_000)));
    expect(diagram.length).toBeLessThan(200);
  });
});

describe("the operations that show a contradiction", () => {
  it("given one changed result that makes a history invalid, then the operations shown are few and contradictory by themselves", async () => {
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const random = createRandom(seed);
        const mix = random.pick<RandomHistoryOptions["mix"]>([
          { read: 1, write: 1 },
          { read: 1, cas: 2, write: 1 },
          { read: 1, append: 1 },
          { read: 1, add: 1 },
        ]);
        const events = randomHistory(random, { ...busy, operations: 60, mix, values: random.pick([0, 3]) });
        const verdict = checkHistory(withOneWrongRead(events, (places) => random.pick(places)));
        if (verdict.verdict !== "invalid") return;
        expect(isLinearizable(verdict.operations)).toBe(false);
        expect(verdict.operations.length).toBeLessThanOrEqual(14);
      }),
      { numRuns: 150 },
    );
  });
});

/** The history with the result of one read replaced by that of another. */
function withOneWrongRead(
  events: readonly HistoryEvent[],
  pick: (places: readonly number[]) => number,
): HistoryEvent[] {
  const reads = events.flatMap(({ type, op }, place) => (type === "ok" && op === "read" ? [place] : []));
  if (reads.length === 0) return [...events];
  const result = events[pick(reads)]?.result;
  const place = pick(reads);
  return events.map((event, index) => (index === place ? { ...event, result } : event));
}

describe("exactly once", () => {
  function check(drawing: string) {
    // No configuration may be explored: the counting must work where the search gives up.
    return checkHistory(drawn(drawing), { limits: { configurationsMax: 0 } });
  }

  it.each<[string, string, RegExp]>([
    [
      "an add that counted twice",
      "a: |add 1 = 1|; b:           |read 2|",
      /saw 2 .* 1: some add counted more than once/,
    ],
    [
      "an add that was lost",
      "a: |add 1 = 1|; b: |add 1 = 2|; c:                |read 1|",
      /saw 1 .* at least 2: b had seen 2 before/,
    ],
    ["a doubtful add that counted twice", "a: |add 5?; b:        |add 1 = 11|", /between 1 and 6/],
    ["a subtraction that was lost", "a: |add -2 = -2||add -1 = -3||read -2|", /some add was lost/],
    ["an add that counted twice, later on", "a: |add 1 = 1||add 1 = 2||read 2||add 1 = 4|", /3: some add counted more/],
    ["ups and downs", "a: |add 5 = 5||add -2 = 3||read 5|", /lost or counted more than once/],
    [
      "an append that counted twice",
      'a: |append "ab"|; b:              |read "abab"|',
      /saw "ab" twice .* appended once/,
    ],
    [
      "an append that was lost",
      'a: |append "a"||append "b"|; b:                           |read "b"|',
      /did not see "a"/,
    ],
    ["an append that vanished", 'a: |append "a"||append "b"||read "ab"||read "a"|', /did not see "b"/],
  ])("%s", (_name, drawing, reason) => {
    const verdict = check(drawing);
    expect(verdict).toMatchObject({ verdict: "invalid", reason: expect.stringMatching(reason) });
    expect(verdict.operations.length).toBeGreaterThan(1);
    expect(isLinearizable(historyOf(drawn(drawing)).operations)).toBe(false);
  });

  it("given correct histories, when counted, then no miscount is reported", async () => {
    await fc.assert(
      fc.property(fc.integer(), fc.constantFrom("add" as const, "append" as const), (seed, op) => {
        const options = { ...busy, operations: 100, mix: { read: 1, [op]: 2 }, values: op === "add" ? 5 : 0 };
        const events = randomHistory(createRandom(seed), { ...options, indefinitePercent: 20 });
        expect(checkHistory(events, { limits: { configurationsMax: 0 } }).verdict).toBe("unknown");
      }),
      { numRuns: 100 },
    );
  });
});

describe("progress", () => {
  const at = (atUs: number, process: string, type: HistoryEvent["type"], value = 1): HistoryEvent => ({
    process,
    type,
    op: "write",
    key: "x",
    value,
    atUs,
  });

  it("given a period without any answer, when measured, then it is the longest stall, and idle time does not count", () => {
    const history = historyOf([
      at(0, "a", "invoke"),
      at(10, "a", "ok"),
      at(500, "a", "invoke"),
      at(520, "b", "invoke"),
      at(550, "b", "fail"),
      at(600, "a", "ok"),
      at(640, "c", "invoke"),
    ]);
    expect(progressOf(history)).toEqual({ longestStallUs: 100, longestStallAtUs: 500 });
  });

  it("given an operation that never completes, when measured, then the stall lasts until the history ends", () => {
    const history = historyOf([at(0, "a", "invoke"), at(30, "b", "invoke"), at(90, "b", "fail")]);
    expect(progressOf(history)).toEqual({ longestStallUs: 90, longestStallAtUs: 0 });
  });

  it("given a heal, when all clients are served in time, then the recovery is valid and includes the longest wait", () => {
    const history = historyOf([
      at(0, "gone", "invoke"),
      at(5, "a", "invoke"),
      at(120, "gone", "info"),
      at(130, "a", "ok"),
      at(135, "b", "invoke"),
      at(150, "b", "ok"),
    ]);
    expect(recoveryAfter(history, 100, 40)).toMatchObject({ verdict: "valid", firstOkAfterUs: 30, longestWaitUs: 30 });
    expect(recoveryAfter(history, 100, 20)).toMatchObject({ verdict: "invalid", unserved: ["a"] });
  });

  it("given a history that ends too early, when a client still waits, then the recovery is unknown", () => {
    const history = historyOf([at(0, "a", "invoke"), at(150, "b", "invoke")]);
    expect(recoveryAfter(history, 100, 1_000)).toMatchObject({ verdict: "unknown" });
    expect(recoveryAfter(history, 200, 1_000)).toMatchObject({ verdict: "unknown" });
  });
});
