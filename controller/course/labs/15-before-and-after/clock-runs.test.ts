import { describe, expect, test } from "vitest";
import {
  asNode,
  type Clock,
  type HybridStamp,
  hybridClock,
  isBefore,
  isEarlier,
  lamportClock,
  vectorClock,
  wallClock,
} from "../../../../device/algorithms/clock/index.ts";
import type { Json } from "../../../../device/json.ts";
import type { Node } from "../../../../device/node/index.ts";
import { startProgram } from "../../../../device/node/index.ts";
import { runClocks } from "./clock-runs.fixture.ts";
import { type ClockPromise, checkClocks } from "./clock-runs.ts";

/** The first problem in 20 random runs. */
function problemOf<Stamp extends Json>(
  promise: ClockPromise,
  clock: (node: Node) => Clock<Stamp>,
  isSmaller: (one: Stamp, other: Stamp) => boolean,
): string | null {
  for (let seed = 0; seed < 20; seed += 1) {
    const problem = checkClocks(promise, runClocks(asNode(clock), seed), isSmaller);
    if (problem !== null) return problem;
  }
  return null;
}

function isLess(one: number, other: number): boolean {
  return one < other;
}

describe("compared with the true order of events", () => {
  test("the wall clock gives an answer an earlier timestamp than its question", () => {
    expect(problemOf("consistent", wallClock, isLess)).toContain(" leads to ");
  });

  test("Lamport's clock never does, but a smaller number does not mean that an event came first", () => {
    expect(problemOf("consistent", lamportClock, isLess)).toBeNull();
    expect(problemOf("exact", lamportClock, isLess)).toContain(" has nothing to do with ");
  });

  test("a vector clock knows exactly what came first", () => {
    expect(problemOf("exact", vectorClock, isBefore)).toBeNull();
  });

  test("a hybrid clock never gives an answer an earlier timestamp", () => {
    expect(problemOf("consistent", hybridClock, isEarlier)).toBeNull();
  });
});

describe("a hybrid clock", () => {
  test("waits for a wall clock that jumps back, and never runs ahead of the fastest one", () => {
    const { turn } = startProgram(asNode(hybridClock), { id: "n1", ids: ["n1", "n2"], saved: null, seed: 1 });
    const stampAt = (clockMs: number, body: { type: string; stamp?: HybridStamp }) => {
      turn(0, { src: "n2", dest: "n1", body }, clockMs);
      const [reply] = turn(0, { src: "c1", dest: "n1", body: { type: "read", msg_id: 1 } }, clockMs).messages;
      return reply?.body["stamps"].at(-1);
    };
    expect(stampAt(100_000, { type: "event" })).toEqual([100_000, 0]);
    expect(stampAt(10_000, { type: "event" })).toEqual([100_000, 1]);
    expect(stampAt(10_001, { type: "notice", stamp: [100_500, 3] })).toEqual([100_500, 4]);
    expect(stampAt(100_501, { type: "event" })).toEqual([100_501, 0]);
  });
});
