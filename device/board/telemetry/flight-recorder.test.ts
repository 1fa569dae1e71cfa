import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import type { FlightRecord } from "../../transport/envelope.ts";
import { type FlightRecorder, openFlightRecorder } from "./flight-recorder.ts";
import type { Happening } from "./happening.ts";

let folder = "";
beforeEach(() => {
  folder = temporaryFolder();
});

describe("given a flight recorder", () => {
  test("when an event is recorded, then the record has the boot number and the time by both clocks", async () => {
    const recorder = await open({ boot: 3 });
    const record = recorder.record(brokerIs("left", true));
    expect(record).toEqual({ number: 1, boot: 3, wallUs: 1_000, monotonicUs: 10, happening: brokerIs("left", true) });
    expect(recorder.after(0, 10_000)).toEqual({ records: [record], last: 1 });
    await recorder.close();
  });

  test("when records are read with a limit, then the oldest ones that fit are returned, and reading can continue", async () => {
    const recorder = await open();
    const records = recordMany(recorder, 10);
    const size = JSON.stringify(records[0]).length + 1;
    expect(recorder.after(2, 3 * (size + 1))).toEqual({ records: records.slice(2, 5), last: 10 });
    expect(recorder.after(9, 10 * size).records).toEqual(records.slice(9));
    expect(recorder.after(10, 10 * size)).toEqual({ records: [], last: 10 });
    await recorder.close();
  });

  test("when one record exceeds the limit, then it is returned anyway, so that reading can continue", async () => {
    const recorder = await open();
    const records = recordMany(recorder, 2);
    expect(recorder.after(0, 1).records).toEqual(records.slice(0, 1));
    await recorder.close();
  });

  test("when the board restarts, then no record is lost, and no number is used twice", async () => {
    const before = await open({ boot: 1 });
    const old = recordMany(before, 3);
    await before.close();
    const recorder = await open({ boot: 2 });
    const record = recorder.record(brokerIs("left", true));
    expect(record.number).toBeGreaterThan(3);
    expect(recorder.after(0, 10_000).records).toEqual([...old, record]);
    await recorder.close();
  });

  test("when records are added, then they are soon written to the disk", async () => {
    const recorder = await open();
    const path = join(folder, "flight-b.jsonl");
    for (const lines of [1, 2]) {
      recorder.record(brokerIs("left", true));
      await expect.poll(() => readFileSync(path, "utf8").trimEnd().split("\n")).toHaveLength(lines);
    }
    await recorder.close();
  });

  test("when the process exits immediately, then its last records are written", async () => {
    const before = await open({ boot: 1 });
    const records = recordMany(before, 3);
    before.writeNow();
    const recorder = await open({ boot: 2 });
    expect(recorder.after(0, 10_000).records).toEqual(records);
    await Promise.all([before.close(), recorder.close()]);
  });

  test("when the process exits while a record is being written, then the record is not lost", async () => {
    const before = await open();
    recordMany(before, 1);
    await before.close();
    const recorder = await open({ boot: 2 });
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const [record] = recordMany(recorder, 1);
    vi.advanceTimersByTime(100);
    vi.useRealTimers();
    // The write begins, and cannot end before this turn of the event loop.
    for (let step = 0; step < 10; step += 1) await Promise.resolve();
    recorder.writeNow();
    expect(readFileSync(join(folder, "flight-b.jsonl"), "utf8")).toContain(`"number":${record?.number},`);
    await recorder.close();
  });

  test("when many events are recorded, then the files stay within their limits and contain the newest records", async () =>
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 120 }), { maxLength: 6 }), async (boots) => {
        const own = mkdtempSync(join(folder, "ring-"));
        let all: FlightRecord[] = [];
        for (const [boot, count] of boots.entries()) {
          const recorder = await open({ boot, folder: own, fileBytesMax: 2_000 });
          all = [...all, ...recordMany(recorder, count)];
          await recorder.close();
        }
        const recorder = await open({ boot: boots.length, folder: own, fileBytesMax: 2_000 });
        const { records } = recorder.after(0, 10_000);
        await recorder.close();
        expect(all.slice(all.length - records.length)).toEqual(records);
        const kept = JSON.stringify(records).length;
        expect(kept === JSON.stringify(all).length || kept > 1_500).toBe(true);
        for (const file of readdirSync(own)) expect(statSync(join(own, file)).size).toBeLessThanOrEqual(2_000);
      }),
      { numRuns: 20 },
    ));
});

describe("given damaged files", () => {
  test("when the last line is torn, then it is skipped, and later records are valid", async () => {
    const before = await open();
    const old = recordMany(before, 3);
    await before.close();
    const file = join(folder, "flight-b.jsonl");
    truncateSync(file, statSync(file).size - 5);
    const recorder = await open({ boot: 2 });
    const fresh = recordMany(recorder, 2);
    await recorder.close();
    const again = await open({ boot: 3 });
    expect(again.after(0, 10_000).records).toEqual([...old.slice(0, 2), ...fresh]);
    await again.close();
  });

  test.each([
    ["a file with other content", () => writeFileSync(join(folder, "flight-b.jsonl"), "\u0000\u0001 nothing\n{}\n")],
    ["a folder", () => mkdirSync(join(folder, "flight-b.jsonl"))],
    ["a file that is too large", () => writeFileSync(join(folder, "flight-b.jsonl"), "x".repeat(2_000_000))],
  ])("when one is %s, then it is renamed, and the recorder starts a new one", async (_, damage) => {
    damage();
    const recorder = await open();
    recordMany(recorder, 2);
    await recorder.close();
    expect(recorder.lost).toBe(0);
    expect(readdirSync(folder).toSorted()).toEqual(["flight-b.jsonl", "flight-b.unreadable"]);
    expect(readFileSync(join(folder, "flight-b.jsonl"), "utf8").trimEnd().split("\n")).toHaveLength(2);
  });

  test("when nothing can be written, then lost records are counted, and writing resumes when the folder is usable", async () => {
    const blocked = join(folder, "flight");
    writeFileSync(blocked, "no folder");
    const recorder = await open({ folder: blocked });
    const records = recordMany(recorder, 3);
    await recorder.close();
    expect(recorder.lost).toBe(3);
    expect(recorder.after(0, 10_000).records).toEqual(records);

    rmSync(blocked);
    mkdirSync(blocked);
    const kept = recordMany(recorder, 2);
    await recorder.close();
    const again = await open({ folder: blocked, boot: 2 });
    expect(again.after(0, 10_000).records).toEqual(kept);
    expect(recorder.lost).toBe(3);
    await again.close();
  });
});

function open(settings: { boot?: number; folder?: string; fileBytesMax?: number } = {}): Promise<FlightRecorder> {
  return openFlightRecorder({ folder, boot: 1, wallUs: () => 1_000, monotonicUs: () => 10, ...settings });
}

function recordMany(recorder: FlightRecorder, count: number): FlightRecord[] {
  return Array.from({ length: count }, (_, at) => recorder.record(brokerIs("left", at % 2 === 0)));
}

function brokerIs(broker: string, up: boolean): Happening {
  return { kind: "connection", broker, up };
}
