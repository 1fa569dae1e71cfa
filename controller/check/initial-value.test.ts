import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Json } from "../../device/json.ts";
import { createRandom } from "../../device/random.ts";
import { judgeAny, type Question } from "./any-verdict.ts";
import { checkHistory } from "./check-events.ts";
import type { HistoryEvent } from "./history/history.ts";
import { historyOf } from "./history/operations.ts";
import { inTurn, verdictOn } from "./jepsen/histories.fixture.ts";
import { randomHistory } from "./random-history.fixture.ts";

describe("a history that fails only for its start", () => {
  it.each<[string, Json, string]>([
    ["read nil → 0; write 7; read nil → 7", 0, "0"],
    ["cas [0 1]; read nil → 1", 0, "0"],
    ["write 3 → :info; read nil → -1; read nil → 3", -1, "-1"],
    ["write [:a 1]; read [:b nil] → [:b 0]; cas [:c [0 2]]", 0, "0"],
    ["cas [:a [0 1]] → :info; read [:a nil] → [:a 1]; read [:b nil] → [:b 0]", 0, "0"],
    ["read nil → [1 2]; write [3]", [1, 2], "[1,2]"],
    ['get nil → "0"; put "1"', "0", '"0"'],
  ])("%s is valid from %j", async (steps, initialValue, typed) => {
    const { verdict, notes } = await verdictOn(inTurn(steps));
    expect(verdict).toBe("invalid");
    expect(/With --initial-value '?(.*?)'? the verdict is valid/.exec(notes.join())?.[1]).toBe(typed);
    expect(await verdictOn(inTurn(steps), { initialValue })).toMatchObject({ verdict: "valid", notes: [] });
  });

  it("is valid with the option, and has a note without it, in random runs of a correct register", () => {
    const mix = { read: 3, write: 1, cas: 2 };
    const settings = { clients: 4, keys: 3, operations: 30, values: 0, appendResults: true, mix };
    const notes = Array.from({ length: 100 }, (_, seed) => {
      const recorded = randomHistory(createRandom(seed), { ...settings, indefinitePercent: 10, failPercent: 10 });
      const history = historyOf(recorded.map((event) => startedAt(0, event)));
      const judged = (question: Question) =>
        judgeAny({ format: "history.jsonl", history }, "history", question, () => 0);
      expect(judged({ initialValue: 0 }).verdict).toBe("valid");
      return judged({});
    }).flatMap(({ verdict, notes }) => (verdict === "invalid" ? [notes.join()] : []));
    expect(notes.length).toBeGreaterThan(90);
    expect(notes.filter((note) => !note.startsWith("With --initial-value 0 the verdict is valid"))).toEqual([]);
  });
});

/** The event if its key had been `first` instead of absent. */
function startedAt(first: number, event: HistoryEvent): HistoryEvent {
  const { op, value, result } = event;
  if (op === "cas" && Array.isArray(value)) return { ...event, value: [value[0] ?? first, value[1]] };
  return result === null ? { ...event, result: first } : event;
}

describe("another contradiction", () => {
  it.each([
    ["a stale read", "write 0; write 1; read nil → 0"],
    ["a value that appears later", "write 1; read nil → 0"],
    ["a failed write that took effect", "write 3 → :fail; read nil → 3"],
    ["a lost write", "write 1; read nil"],
    ["two values at first", "read nil → 0; read nil → 1; write 2"],
    ["a key that is nil at first", "write [:c 1]; read [:a nil] → [:a 0]; read [:b nil] → [:b nil]"],
    ["a stale read after a start at 0", "read nil → 0; write 1; read nil → 0"],
  ])("is not excused: %s", async (_, steps) => {
    const { verdict, notes } = await verdictOn(inTurn(steps));
    expect(verdict).toBe("invalid");
    expect(notes.join()).not.toContain("--initial-value");
  });

  it("behind a start at 0 is named by its lines, and shown with the option", async () => {
    const text = inTurn("read [:a nil] → [:a 0]; write [:b 1]; write [:b 2]; read [:b nil] → [:b 1]");
    expect((await verdictOn(text)).notes).toEqual([
      expect.stringMatching(/also invalid if each starts at 0: see lines 3, 5 and 7/),
    ]);
    expect((await verdictOn(text, { initialValue: 0 })).operations.map(({ invokeLine }) => invokeLine)).toEqual([
      3, 5, 7,
    ]);
  });

  it("may be with the initial value itself", async () => {
    expect(await verdictOn(inTurn("read nil; write 1"), { initialValue: 0 })).toMatchObject({
      verdict: "invalid",
      reason: expect.stringContaining("The value at first is 0."),
    });
  });
});

it("an initial value has the verdict of a write before the first event, also in a wrong history", async () => {
  const mix = { read: 3, write: 1, cas: 2, add: 1, delete: 1 };
  const settings = { clients: 3, keys: 1, operations: 6, values: 3, appendResults: true, mix };
  await fc.assert(
    fc.property(fc.nat(), fc.nat(2), (seed, value) => {
      const events = randomHistory(createRandom(seed), { ...settings, indefinitePercent: 20, failPercent: 10 });
      const write = { process: "first", op: "write", key: "k0", value, atUs: 0 } as const;
      const written = checkHistory([{ ...write, type: "invoke" }, { ...write, type: "ok" }, ...events]);
      expect(checkHistory(events, { initialValue: value }).verdict).toBe(written.verdict);
    }),
  );
});

it("the exported check takes the value, and does not count it as an operation", () => {
  const events: HistoryEvent[] = [
    { process: "c1", type: "invoke", op: "add", key: "n", value: 1, atUs: 1 },
    { process: "c1", type: "ok", op: "add", key: "n", result: 11, atUs: 2 },
  ];
  expect(checkHistory(events, { initialValue: 10 })).toMatchObject({ verdict: "valid", statistics: { operations: 1 } });
  expect([{}, { initialValue: 9 }].map((options) => checkHistory(events, options).verdict)).toEqual([
    "invalid",
    "invalid",
  ]);
});

it.each<[string, RegExp]>([
  ["acquire nil", /mutex has a fixed start: --initial-value is for cas-register and kv/],
  ['append "a"', /a key with appends must hold a string, not 0/],
])("%s cannot start at 0", async (steps, message) => {
  await expect(verdictOn(inTurn(steps), { initialValue: 0 })).rejects.toThrow(message);
});
