import { describe, expect, it } from "vitest";
import { raftTimersOf } from "./options.ts";

describe("the timers of a bench", () => {
  it.each([
    [undefined, 10_000],
    [0, 0],
    [25, 25_000],
  ])("given batchMs %s, then spare followers get batches every %i µs", (batchMs, batchIntervalUs) => {
    const timing = { heartbeatMs: 50, electionMinMs: 300, electionMaxMs: 600, batchMs };
    expect(raftTimersOf(timing)).toMatchObject({ batchIntervalUs });
  });
});
