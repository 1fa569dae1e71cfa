import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { diskSuite } from "../../storage/disk.suite.ts";
import type { SegmentDisk } from "../../storage/disk.ts";
import { MemoryDisk } from "../../storage/memory-disk.fixture.ts";
import { createDiskFaults } from "./faulty-disk.ts";
import { bytes, resultOf } from "./folder.fixture.ts";

function createFaultyDisk(inner: SegmentDisk) {
  const faults = createDiskFaults();
  return { ...faults, disk: faults.wrap(inner) };
}

diskSuite("a faulty disk in healthy condition", () => {
  const memory = new MemoryDisk();
  const { disk } = createFaultyDisk(memory);
  return {
    disk: () => disk,
    segmentDisk: () => disk,
    settle: () => memory.settle(),
    restart: () => {},
    cutPower: null,
    dispose: () => {},
  };
});

let memory: MemoryDisk;
let faulty: ReturnType<typeof createFaultyDisk>;
const results: string[] = [];

beforeEach(() => {
  memory = new MemoryDisk();
  faulty = createFaultyDisk(memory);
  results.length = 0;
});
afterEach(() => {
  vi.useRealTimers();
});

function record(operation: string): (result: { readonly ok: boolean }) => void {
  return ({ ok }) => results.push(`${operation} ${ok ? "ok" : "failed"}`);
}

describe("a stalled disk", () => {
  test("given operations of all kinds, then none completes until the disk recovers, and then all complete in order", () => {
    faulty.disk.append("log-1", bytes("a"));
    faulty.disk.flush("log-1", record("flush before"));
    faulty.setCondition({ kind: "stalled" });
    faulty.disk.replace("boot", bytes("b"), record("replace"));
    faulty.disk.read("boot", record("read"));
    faulty.disk.list(record("list"));
    faulty.disk.remove("boot", record("remove"));
    memory.settle();
    expect(results).toEqual([]);
    faulty.setCondition({ kind: "healthy" });
    expect(results).toEqual(["flush before ok", "replace ok", "read ok", "list ok", "remove ok"]);
  });

  test("given a disk that stalls again while it completes pending operations, then the rest waits", () => {
    faulty.setCondition({ kind: "stalled" });
    faulty.disk.list(() => faulty.setCondition({ kind: "stalled" }));
    faulty.disk.list(record("second"));
    memory.settle();
    faulty.setCondition({ kind: "healthy" });
    expect(results).toEqual([]);
    faulty.setCondition({ kind: "healthy" });
    expect(results).toEqual(["second ok"]);
  });
});

describe("a slow disk", () => {
  test("given a flush and a replacement, then both take the configured time, and reads are not delayed", () => {
    vi.useFakeTimers();
    faulty.setCondition({ kind: "slow", flushUs: 20_000 });
    faulty.disk.append("log-1", bytes("a"));
    faulty.disk.flush("log-1", record("flush"));
    faulty.disk.replace("boot", bytes("b"), record("replace"));
    faulty.disk.read("log-1", record("read"));
    memory.settle();
    vi.advanceTimersByTime(19);
    expect(results).toEqual(["read ok"]);
    vi.advanceTimersByTime(1);
    expect(results).toEqual(["read ok", "flush ok", "replace ok"]);
  });
});

describe("a full disk", () => {
  test("given an append and a flush, then the flush fails as full, and the file is unchanged", async () => {
    faulty.disk.append("log-1", bytes("a"));
    faulty.setCondition({ kind: "full" });
    faulty.disk.append("log-1", bytes("b"));
    expect(await resultOf((done) => faulty.disk.flush("log-1", done))).toMatchObject({
      ok: false,
      error: { kind: "full" },
    });
    expect(memory.files.get("log-1")).toEqual(bytes("a"));
  });

  test("given a replacement, then it fails as full, and the old file remains", async () => {
    memory.files.set("boot", bytes("old"));
    faulty.setCondition({ kind: "full" });
    expect(await resultOf((done) => faulty.disk.replace("boot", bytes("new"), done))).toMatchObject({
      ok: false,
      error: { kind: "full" },
    });
    expect(memory.files.get("boot")).toEqual(bytes("old"));
  });

  test("given appended bytes that were lost, when the disk has space again, then later appends to that file fail", async () => {
    faulty.setCondition({ kind: "full" });
    faulty.disk.append("log-1", bytes("a"));
    faulty.setCondition({ kind: "healthy" });
    faulty.disk.append("log-1", bytes("b"));
    expect(await resultOf((done) => faulty.disk.flush("log-1", done))).toMatchObject({
      ok: false,
      error: { kind: "full" },
    });
    expect(memory.files.has("log-1")).toBe(false);
  });

  test("given a second folder on the disk, then it is full too, and a truncation makes its file usable again", async () => {
    const other = new MemoryDisk();
    const disk = faulty.wrap(other);
    disk.append("segment", bytes("a"));
    faulty.setCondition({ kind: "full" });
    disk.append("segment", bytes("b"));
    expect(await resultOf((done) => disk.flush("segment", done))).toMatchObject({ ok: false });
    disk.truncate("segment", 1, record("truncate"));
    faulty.setCondition({ kind: "healthy" });
    other.settle();
    disk.append("segment", bytes("c"));
    disk.flush("segment", record("flush"));
    other.settle();
    expect([results, other.files.get("segment")]).toEqual([["truncate ok", "flush ok"], bytes("ac")]);
  });
});
