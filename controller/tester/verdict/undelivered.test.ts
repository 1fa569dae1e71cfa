import { expect, test } from "vitest";
import { withUndeliveredFailed } from "./undelivered.ts";

/** The outcome of a request that is sent at the time 10, and never answered. */
function outcomeOf(flight, { changes = [], ...bench } = {}) {
  const request = { kind: "message", atUs: 10, by: "c1", message: { dest: "n0" }, arrivedUs: null, lost: null };
  const events = [{ ...request, ...flight }, ...changes.map(([kind, atUs]) => ({ kind, atUs, node: "n0" }))];
  const calls = [{ client: "c1", invokedAtUs: 10, answer: null, outcome: "info" }];
  return withUndeliveredFailed({ calls, events, faults: [], isVirtualTime: true, ...bench }).calls[0].outcome;
}

const pausedUntil = (kind) => ({
  changes: [
    ["pauses", 5],
    [kind, 20],
    ["dies", 30],
  ],
});

test("a request to a dead node has failed, on any bench", () => {
  expect(outcomeOf({ lost: "dead receiver" })).toBe("fail");
  expect(outcomeOf({ lost: "dead receiver" }, { isVirtualTime: undefined })).toBe("fail");
});

test("a request that waited for a node that never became ready has failed", () => {
  expect(outcomeOf({})).toBe("fail");
});

test("a request to a paused node has failed only if the node died in that pause", () => {
  expect(outcomeOf({ arrivedUs: 11 }, pausedUntil("dies"))).toBe("fail");
  expect(outcomeOf({ arrivedUs: 11 }, pausedUntil("resumes"))).toBe("info");
  expect(outcomeOf({ arrivedUs: 25 }, pausedUntil("dies"))).toBe("info");
});

test("a loss that boards only infer leaves the outcome unknown", () => {
  expect(outcomeOf({ lost: "cut" }, { isVirtualTime: undefined })).toBe("info");
});
