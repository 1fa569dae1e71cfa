import { describe, expect, test } from "vitest";
import { checkHistory } from "../check-events.ts";
import { drawn } from "../histories.fixture.ts";
import type { HistoryEvent } from "../history/history.ts";
import { firstContradiction } from "./contradiction.ts";

/** The events with `board` as the one that answered. */
function answeredBy(board: string, events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  return events.map((event) => (event.type === "invoke" ? event : { ...event, board }));
}

function inSequence(...parts: readonly (readonly HistoryEvent[])[]): readonly HistoryEvent[] {
  return parts.flat().map((event, atUs) => ({ ...event, atUs }));
}

describe("given a history with wrong answers", () => {
  const writes = answeredBy("pi-1", drawn("a: |write 1| |write 2|"));
  const stale = answeredBy("pi-3", drawn("b: |read 1|"));
  const later = answeredBy("pi-2", drawn("c: |write 5| |read 4|", "a-key-that-is-first-by-name"));
  const firstContradictionOf = (events: readonly HistoryEvent[]) => firstContradiction(events, checkHistory(events));

  test("then it finds the first one, with its client and the board that answered", () => {
    const events = inSequence(drawn("d: |write 0|", "a-key-that-is-first-by-name"), writes, stale, later);
    const found = firstContradictionOf(events);
    expect(found?.contradiction).toMatchObject({
      process: "b",
      board: "pi-3",
      wrong: { op: "read", key: "x", result: 1 },
      atUs: events.findIndex(({ process, type }) => process === "b" && type === "ok"),
    });
    expect(found?.verdict.operations.every(({ key }) => key === "x")).toBe(true);
    expect(found?.verdict.statistics.operations).toBe(6);
  });

  test("then later events do not change the result", () => {
    const more = inSequence(writes, stale, later, answeredBy("pi-4", drawn("e: |read 2| |read 1|")));
    expect(firstContradictionOf(more)?.contradiction).toEqual(
      firstContradictionOf(inSequence(writes, stale))?.contradiction,
    );
  });

  test("given a counter that lost an acknowledged add, then it finds the answer that shows the loss", () => {
    const events = inSequence(
      answeredBy("pi-1", drawn("a: |add 1 = 1| |add 1 = 2|; b:                         |add 1 = 2|")),
    );
    expect(firstContradictionOf(events)?.contradiction).toMatchObject({ process: "b", wrong: { result: 2 } });
  });
});

test("given a valid history, then there is no wrong answer", () => {
  const events = drawn("a: |write 1| |read 1|");
  expect(firstContradiction(events, checkHistory(events))).toBe(null);
});
