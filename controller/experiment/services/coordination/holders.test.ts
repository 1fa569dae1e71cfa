import { describe, expect, it } from "vitest";
import { zxidOf } from "../../../../device/machine/tree/index.ts";
import type { LockEvent } from "../../../../sim/services/coordination/applications/application.ts";
import type { LockChange } from "../../../../sim/services/coordination/applications/lock-belief.ts";
import { findTwoHolders, holdersOf, shortToken } from "./holders.ts";

const second = 1_000_000;

function event(atSeconds: number, client: string, change: LockChange): LockEvent {
  return { atUs: atSeconds * second, kind: "lock", lock: "till", client, board: "pi-1", change };
}

function holds(token: number): LockChange {
  return { type: "holds", path: `/locks/till/${token}`, token: zxidOf(token, 2) };
}

describe("the holders of a lock", () => {
  it("given a holder that stops in doubt before the next one begins, then no two rely on the lock", () => {
    const spans = holdersOf(
      [
        event(1, "c1", holds(10)),
        event(4, "c1", { type: "doubts" }),
        event(5, "c2", holds(20)),
        event(6, "c1", { type: "loses" }),
      ],
      9 * second,
    );
    expect(spans.map(({ client, fromUs, toUs, end }) => [client, fromUs / second, toUs / second, end])).toEqual([
      ["c1", 1, 4, "doubts"],
      ["c2", 5, 9, null],
    ]);
    expect(findTwoHolders(spans)).toBeNull();
  });

  it("given a holder that does not notice its loss, then the time in which both relied on the lock is named", () => {
    const events = [event(1, "c1", holds(10)), event(5, "c2", holds(20)), event(7, "c1", { type: "loses" })];
    expect(findTwoHolders(holdersOf(events, 9 * second))).toBe(
      'From 5.00 s on, both c1 (token 10) and c2 (token 20) relied on the lock "till", for 2.00 s.',
    );
  });

  it("given a holder that continues after a short doubt, then it relies on the lock again", () => {
    const events = [event(1, "c1", holds(10)), event(3, "c1", { type: "doubts" }), event(4, "c1", holds(10))];
    expect(holdersOf(events, 9 * second).map(({ token, fromUs }) => [shortToken(token), fromUs / second])).toEqual([
      [10, 1],
      [10, 4],
    ]);
  });
});
