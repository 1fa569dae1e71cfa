import { expect, test } from "vitest";
import type { Call } from "./calls.ts";
import { checkRecords, type OffsetAndRecord } from "./records.ts";

const call: Call = {
  client: "c1",
  node: "n0",
  request: { type: "poll" },
  answer: { type: "poll_ok" },
  outcome: "ok",
  invokedAtUs: 0,
  completedAtUs: 1,
  isFinal: false,
};

/** The judgement of polls of one log, each from offset 0. */
function judgementOf(...polls: readonly (readonly OffsetAndRecord[])[]) {
  return checkRecords([], {
    sends: ["a", "b", "c"].map((record) => ({ log: "log", record, offset: null, call: { ...call, outcome: "info" } })),
    commits: [],
    listings: [],
    polls: polls.map((list) => ({ from: { log: 0 }, records: { log: list }, call })),
  });
}

test("given offsets with large gaps, such as times, then they are judged at once", () => {
  const nowUs = 1_766_600_000_000_000;
  const [first, second, third] = [
    [nowUs, "a"],
    [nowUs + 5, "b"],
    [nowUs + 9, "c"],
  ] as const;
  expect(judgementOf([first, second, third]).verdict).toBe("valid");
  expect(judgementOf([first, second, third], [first, third]).reason).toContain(`without offset ${nowUs + 5}`);
});
