import { describe, expect, it } from "vitest";
import type { HistoryEvent } from "./history/history.ts";
import { checkHistory } from "./index.ts";

/** One operation after the other, each a second long: the client, its token, and the numbers of a compare-and-swap. */
function historyOfSwaps(...swaps: readonly (readonly [string, number, number, number])[]): readonly HistoryEvent[] {
  return swaps.flatMap(([process, token, from, to], at) => {
    const swap = { process, op: "cas", key: "till", value: [from === 0 ? null : from, to], token } as const;
    return [
      { ...swap, type: "invoke", atUs: 2_000_000 * at },
      { ...swap, type: "ok", result: true, atUs: 2_000_000 * at + 1_000_000 },
    ] as const;
  });
}

function lateWritesIn(history: readonly HistoryEvent[]) {
  return checkHistory(history).checks.find(({ name }) => name === "no-late-writes");
}

describe("late writes", () => {
  it("given holders one after the other, then there is none", () => {
    const history = historyOfSwaps(["c1", 10, 0, 1], ["c1", 10, 1, 2], ["c2", 20, 2, 3]);
    expect(checkHistory(history).verdict).toBe("valid");
    expect(lateWritesIn(history)).toMatchObject({ verdict: "valid" });
  });

  it("given a holder that writes after its successors, then the verdict names both, and what was overwritten", () => {
    const history = historyOfSwaps(["c1", 10, 0, 1], ["c2", 20, 1, 2], ["c3", 30, 2, 3], ["c1", 10, 1, 2]);
    expect(checkHistory(history).verdict).toBe("invalid");
    expect(lateWritesIn(history)?.reason).toBe(
      'c1 wrote 2 to "till" at 6.00 s, and believed that it still had the lock. But c2 and c3 have had it since 2.00 s. ' +
        "This overwrote 2 later writes, the last of them 3 by c3. The tokens in the history show the order: 10 is older than 30.",
    );
    expect(lateWritesIn(history)?.operations.map(({ process }) => process)).toEqual(["c3", "c1"]);
  });

  it("given a late write that had no effect, then there is none", () => {
    const [, , ...rest] = historyOfSwaps(["c0", 1, 0, 1], ["c2", 20, 0, 1], ["c1", 10, 0, 1]);
    const refused = rest.map((event) =>
      event.process === "c1" && event.type === "ok" ? { ...event, type: "fail" as const } : event,
    );
    expect(checkHistory(refused).verdict).toBe("valid");
  });

  it("given a history without locks, then late writes are not mentioned", () => {
    expect(lateWritesIn([{ process: "c1", type: "invoke", op: "read", key: "x", atUs: 0 }])).toBeUndefined();
  });
});
