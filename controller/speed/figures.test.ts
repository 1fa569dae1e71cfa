import { readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { useTemporaryFolder } from "../../test/folders.fixture.ts";
import { checkHistory, parseEvent } from "../check/index.ts";
import { firstByNextLeader } from "./fail-over.ts";
import { figureOf } from "./figure.ts";
import { runLoop } from "./load/closed-loop.ts";
import { Latencies } from "./load/latencies.ts";
import type { LoadClient } from "./load/load-client.ts";
import { HistoryRecorder } from "./load/recorder.ts";
import { MemoryWatch, residentBytes } from "./memory.ts";
import { rowOf } from "./row.ts";
import type { SpeedReport } from "./speed.ts";
import { tableText } from "./table.ts";

const folder = useTemporaryFolder();

describe("figures", () => {
  it("given several rounds, then the figure is their median", () => {
    expect(figureOf([5, 1, 3])).toEqual({ median: 3, least: 1, most: 5, values: [5, 1, 3] });
    expect(figureOf([4, 1, 2, 3])?.median).toBe(2.5);
    expect(figureOf([null, 7])).toMatchObject({ median: 7, values: [7] });
    expect(figureOf([null])).toBeNull();
  });

  it("given any latencies, then the right share of them is below each quantile", () => {
    fc.assert(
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

describe("the table", () => {
  const layout = "one-broker";
  const rows = [
    rowOf({ what: "writes a second", layout, inFlight: 1_000, unit: "operations a second" }, [
      [24_000, 26_000, 25_000],
      [5_900, 6_100, 6_000],
    ]),
    rowOf({ what: "write latency, p50", layout, inFlight: 1, unit: "milliseconds" }, [[0.61], [1.27]]),
    rowOf({ what: "fail-over, leader cut off", layout, inFlight: 1, unit: "milliseconds" }, [[431, 520], []]),
    rowOf({ what: "memory of a member, most", layout, inFlight: 1_000, unit: "megabytes" }, [[null], [91.4]]),
  ];
  const report: SpeedReport = { adrift: "adrift 1.2.3", peer: "etcd 3.4.23", rows, verdicts: [] };
  const plain = (_colour: string, text: string) => text;

  it("given a peer, then it shows both, and the ratio", () => {
    expect(tableText(report, plain)).toBe(
      [
        "One broker for all boards",
        "                           in flight  adrift 1.2.3         spread  etcd 3.4.23       spread  ratio",
        "writes a second                1,000      25,000/s  24,000-26,000      6,000/s  5,900-6,100   4.17",
        "write latency, p50                 1       0.61 ms      0.61-0.61      1.27 ms    1.27-1.27   0.48",
        "fail-over, leader cut off          1        476 ms        431-520            -",
        "memory of a member, most       1,000             -                       91 MB        91-91",
        "",
      ].join("\n"),
    );
  });

  it("given two layouts, then each has a table", () => {
    const perBoard = rows.map((row) => ({ ...row, layout: "inbox-per-board" as const }));
    const both = tableText({ ...report, rows: [...rows, ...perBoard] }, plain);
    expect(both.split("\n").filter((line) => line.includes("roker"))).toEqual([
      "One broker for all boards",
      "A broker on each board",
    ]);
  });

  it("given no peer, then it shows only Adrift's figures", () => {
    expect(tableText({ ...report, peer: null }, plain).split("\n")[2]).toBe(
      "writes a second                1,000      25,000/s  24,000-26,000",
    );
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
