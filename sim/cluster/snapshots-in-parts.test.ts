/** Interrupted transfers of a state in many parts. Part 20 is long before the end. */

import { describe, expect, it } from "vitest";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import { type SimulatedBench, simulate } from "../harness.ts";

/**
 * Creates a cluster of three with a state of 100 values, half-way through the transfer to a follower with an empty
 * disk.
 */
function halfWay(): { readonly bench: SimulatedBench; readonly leader: string; readonly wiped: string; parts: Parts } {
  const parts: Parts = { last: 0, indexes: new Set() };
  const bench = simulate({
    boards: 3,
    replica: { snapshotPartBytes: 500, snapshotAfterEntries: 30, trailingEntries: 5 },
    onMessage(message: PeerMessage) {
      if (message.type !== "snapshot") return;
      parts.last = message.part;
      parts.indexes.add(message.snapshotIndex);
    },
  });
  const { board: leader } = bench.expectReady();
  for (let key = 0; key < 100; key += 1) {
    bench.expectAnswer({ op: "write", key: `key${key}`, value: "x".repeat(600) });
  }
  const [wiped = ""] = bench.others(leader);
  bench.wipe(wiped);
  bench.restart(wiped);
  untilPart(bench, parts, 20);
  return { bench, leader, wiped, parts };
}

type Parts = { last: number; readonly indexes: Set<number> };

function untilPart(bench: SimulatedBench, parts: Parts, part: number): void {
  for (let step = 0; parts.last < part; step += 1) {
    if (step > 20_000) throw new Error(`Part ${part} was never sent; the last one was ${parts.last}.`);
    bench.advance("1ms");
  }
}

describe("given a board that is receiving the state", () => {
  it("when the leader loses its power, then the next leader sends its own state, and all boards agree", () => {
    const { bench, leader } = halfWay();
    bench.powerCut(leader);
    bench.advance("2s");
    bench.restart(leader);
    bench.expectMembers(bench.boards, { within: "20s" });
    bench.expectAgreement(bench.boards);
  });

  it("when it loses its own power, then it receives the state from the beginning, and all boards agree", () => {
    const { bench, wiped, parts } = halfWay();
    bench.powerCut(wiped);
    bench.expectAnswer({ op: "write", key: "key0", value: 1 });
    bench.restart(wiped);
    bench.expectMembers(bench.boards, { within: "20s" });
    bench.expectAgreement(bench.boards);
    expect(bench.peek(wiped, "key0")).toBe(1);
    expect(parts.indexes.size).toBe(2);
  });

  it("when its cable is cut for a while, then the transfer continues at the same part", () => {
    const { bench, wiped, parts } = halfWay();
    bench.cut(wiped);
    bench.advance("2s");
    parts.last = 0;
    bench.heal(wiped);
    bench.expectMembers(bench.boards, { within: "20s" });
    bench.expectAgreement(bench.boards);
    expect(parts.indexes.size).toBe(1);
  });

  it("when clients write and the leader takes new snapshots meanwhile, then the transfer continues with its first snapshot", () => {
    const { bench, wiped, parts } = halfWay();
    for (let key = 0; key < 100; key += 1) bench.expectAnswer({ op: "write", key: `key${key}`, value: key });
    bench.expectMembers(bench.boards, { within: "20s" });
    bench.expectAgreement(bench.boards);
    expect(bench.peek(wiped, "key7")).toBe(7);
    expect(parts.indexes.size).toBe(1);
  });
});
