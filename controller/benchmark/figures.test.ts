import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { useTemporaryFolder } from "../../test/folders.fixture.ts";
import { MemoryWatch, residentBytes } from "../base/child/memory.ts";
import { checkHistory, parseEvent } from "../check/index.ts";
import { firstByNextLeader } from "./fail-over.ts";
import { figureOf } from "./figure.ts";
import { runLoop } from "./load/closed-loop.ts";
import { Latencies } from "./load/latencies.ts";
import type { LoadClient } from "./load/load-client.ts";
import { metered } from "./load/load-share.ts";
import { HistoryRecorder } from "./load/recorder.ts";
import { rowOf } from "./row.ts";
import { headText, rowText, type TableShape } from "./table.ts";

const folder = useTemporaryFolder();

describe("figures", () => {
  it("given several rounds, then the figure is their median", () => {
    expect(figureOf([5, 1, 3])).toEqual({ median: 3, least: 1, most: 5, values: [5, 1, 3] });
    expect(figureOf([4, 1, 2, 3])?.median).toBe(2.5);
    expect(figureOf([null, 7])).toMatchObject({ median: 7, values: [7] });
    expect(figureOf([null])).toBeNull();
  });

  it("given any latencies, then the right share of them is below each quantile", async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 1_000 }), { minLength: 1, maxLength: 200 }), (values) => {
        const latencies = new Latencies();
        for (const value of values) latencies.add(value);
        for (const share of [0.5, 0.99, 1]) {
          const [quantile = null] = latencies.quantiles([share]);
          const within = values.filter((value) => value <= (quantile ?? -1)).length;
          const below = values.filter((value) => value < (quantile ?? -1)).length;
          expect(within).toBeGreaterThanOrEqual(share * values.length);
          expect(below).toBeLessThan(share * values.length);
        }
      }),
      { numRuns: 50 },
    );
    expect(new Latencies().quantiles([0.5])).toEqual([null]);
  });

  it("given more latencies than the initial buffer holds, then all are counted", () => {
    const latencies = new Latencies();
    for (let value = 1; value <= 200_000; value += 1) latencies.add(value);
    expect(latencies.quantiles([0.5, 1])).toEqual([100_000, 200_000]);
  });

  it("given acknowledgements around a fault, then the wait ends with the first one by the next leader", () => {
    const acknowledgements = [
      { beganUs: 80, atUs: 90, leader: "pi-1" },
      { beganUs: 91, atUs: 101, leader: "pi-1" },
      { beganUs: 102, atUs: 150, leader: "pi-2" },
      { beganUs: 151, atUs: 900, leader: "pi-2" },
    ];
    const times = { atUs: 100, completeUs: 110 };
    expect(firstByNextLeader(acknowledgements, times)).toBe(150);
    expect(firstByNextLeader(acknowledgements.slice(0, 2), times)).toBeNull();
    const ofUnknownLeaders = acknowledgements.map((each) => ({ ...each, leader: null }));
    expect(firstByNextLeader(ofUnknownLeaders, times)).toBe(900);
  });
});

describe("the load", () => {
  // Each look at the clock takes a tenth of a millisecond, so that a busy machine measures the same.
  let nowMs = 0;
  beforeEach(() => {
    vi.spyOn(performance, "now").mockImplementation(() => {
      nowMs += 0.1;
      return nowMs;
    });
  });
  afterEach(() => vi.restoreAllMocks());

  it("given a cluster that answers, then the recorded history is linearizable", async () => {
    const path = join(folder, "history.jsonl");
    const recorder = new HistoryRecorder(path);
    const client = inMemory();
    const settings = { inFlight: 8, durationMs: 300, keys: 4, valueBytes: 64 };
    const written = await runLoop(client, recorder, { ...settings, operation: "write" });
    const read = await runLoop(client, recorder, { ...settings, operation: "read" });
    recorder.close();
    expect(Math.min(written.operations, read.operations)).toBeGreaterThan(0);
    expect([written.failed, read.failed]).toEqual([0, 0]);
    const lines = readFileSync(path, "utf8").trimEnd().split("\n");
    const verdict = checkHistory(lines.map((line, at) => parseEvent(line, "line", at + 1)));
    expect(verdict.verdict).toBe("valid");
    expect(verdict.statistics.operations).toBeGreaterThanOrEqual(written.operations + read.operations);
  });

  it("given writes without an acknowledgement, then they count as failed, and their outcome is unknown in the history", async () => {
    const path = join(folder, "lost.jsonl");
    const recorder = new HistoryRecorder(path);
    const client = { ...inMemory(), write: () => wait().then(() => Promise.reject(new Error("lost"))) };
    const lost = await runLoop(client, recorder, {
      operation: "write",
      inFlight: 2,
      durationMs: 10,
      keys: 4,
      valueBytes: 64,
    });
    recorder.close();
    expect(lost.operations).toBe(0);
    expect(lost.failed).toBeGreaterThan(0);
    expect(readFileSync(path, "utf8")).toContain('"type":"info"');
  });

  it("given a system that answers only after the round, then the round lasts until its first answer", async () => {
    const write = () => {
      nowMs += 500;
      return Promise.resolve(null);
    };
    const loop = { operation: "write", inFlight: 1, durationMs: 10, keys: 1, valueBytes: 64 } as const;
    const result = await runLoop({ ...inMemory(), write }, null, loop);
    expect(result).toMatchObject({ operations: 1, durationMs: expect.closeTo(500, -1) });
  });

  it("given a corrupted value, then the measurement fails", async () => {
    const client = { ...inMemory(), read: () => wait().then(() => "17......x") };
    const loop = { operation: "read", inFlight: 1, durationMs: 10, keys: 1, valueBytes: 64 } as const;
    await expect(runLoop(client, null, loop)).rejects.toThrow(/never written/);
  });
});

describe("memory", () => {
  it.runIf(process.platform === "linux")("is known for this process, but not for a missing one", () => {
    expect(residentBytes(process.pid)).toBeGreaterThan(10_000_000);
    expect(residentBytes(2 ** 30)).toBeNull();
    const watch = new MemoryWatch(() => new Map([["one", process.pid]]));
    expect(watch.stop()).toBeGreaterThan(10_000_000);
  });
});

describe("the load generator's share", () => {
  it.runIf(process.platform === "linux")("given a process that computes, then its share is above 0", async () => {
    const { loadShare } = await metered(process.pid, () => {
      const before = process.cpuUsage();
      while (process.cpuUsage(before).user < 20_000);
      return Promise.resolve();
    });
    expect(loadShare).toBeGreaterThan(0);
  });

  it("given a process that the system does not report, then its share is unknown", async () => {
    expect(await metered(2 ** 30, () => Promise.resolve(7))).toEqual({ value: 7, loadShare: null });
  });
});

describe("the table", () => {
  const layout = "one-broker";
  const rows = [
    rowOf({ what: "writes a second", layout, inFlight: 1_000, unit: "operations a second" }, [
      [
        { value: 24_000, loadShare: 0.1 },
        { value: 26_000, loadShare: 0.2 },
        { value: 25_000, loadShare: 0.6 },
      ],
      [5_900, 6_100, 6_000],
    ]),
    rowOf({ what: "write latency, p50", layout, inFlight: 1, unit: "milliseconds" }, [[0.61], [1.27]]),
    rowOf({ what: "fail-over, leader cut off", layout, inFlight: 1, unit: "milliseconds" }, [[431, 520], []]),
    rowOf({ what: "memory of a member, most", layout, inFlight: 1_000, unit: "megabytes" }, [[null], [91.4]]),
  ];
  const shape: TableShape = { adrift: "adrift 1.2.3", peer: "etcd 3.4.23", layouts: [layout], isWide: false };
  const linesOf = (of: TableShape, all = rows) =>
    [headText(of, (_, text) => text), ...all.map((row) => rowText(of, row))].join("").split("\n");

  it("given a peer, then it shows both, their load generators' shares, and the ratio", () => {
    expect(linesOf(shape)).toEqual([
      "One broker for all boards",
      "                            in flight  adrift 1.2.3          spread  load  etcd 3.4.23          spread  load  ratio",
      "writes a second                 1,000      25,000/s   24,000-26,000  20 %      6,000/s     5,900-6,100     -   4.17",
      "write latency, p50                  1       0.61 ms       0.61-0.61     -      1.27 ms       1.27-1.27     -   0.48",
      "fail-over, leader cut off           1        476 ms         431-520     -            -",
      "memory of a member, most        1,000             -                              91 MB           91-91     -",
      "",
    ]);
  });

  it("given two layouts and two peers, then each row names its own", () => {
    const named = rows.map((row) => ({ ...row, peerName: "another" }));
    expect(linesOf({ ...shape, layouts: [layout, "inbox-per-board"] }, named)[2]).toMatch(
      /4.17 {2}one-broker {2}another$/,
    );
  });

  it("given a long name, then the figures stay in their columns", () => {
    const long = rows.map((row) => ({ ...row, what: "x".repeat(40), inFlight: null }));
    expect(linesOf(shape, long)[2]?.slice(40)).toBe(linesOf(shape)[2]?.slice(40));
  });

  it("given no peer, then it shows only Adrift's figures", () => {
    expect(linesOf({ ...shape, peer: null })[2]).toMatch(/24,000-26,000 {2}20 %$/);
  });
});

function inMemory(): LoadClient {
  const values = new Map<string, string>();
  return {
    write: (key, value) =>
      wait().then(() => {
        values.set(key, value);
        return "the only one";
      }),
    read: (key) => wait().then(() => values.get(key) ?? null),
    close: () => Promise.resolve(),
  };
}

function wait(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
