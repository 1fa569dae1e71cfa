import { describe, expect, test } from "vitest";
import type { DiskError } from "./index.ts";
import type { MemoryDisk } from "./memory-disk.fixture.ts";
import {
  batch,
  commands,
  compact,
  formattedDisk,
  openReady,
  save,
  snapshotAt,
  startCompaction,
  voted,
} from "./storage.fixture.ts";

describe("batches are saved", () => {
  test("given saved hard state and entries, when the disk is opened again, then they are recovered", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk);
    const configuration = snapshotAt(1).configuration;
    const entries = [
      { kind: "empty", index: 1, term: 1 } as const,
      { kind: "configuration", index: 2, term: 1, configuration } as const,
      ...commands(3, 4),
    ];
    expect(save(disk, storage, { hardState: voted(1), entries })).toEqual({ ok: true, value: null });
    expect(save(disk, storage, { hardState: { term: 2, votedFor: null } })).toEqual({ ok: true, value: null });
    expect(openReady(disk).recovered).toMatchObject({
      hardState: { term: 2, votedFor: null },
      entries,
      tornTail: null,
    });
  });

  test("given a log, when an entry in its middle is saved again, then it replaces all entries from there on", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk);
    save(disk, storage, { entries: commands(1, 5) });
    save(disk, storage, { entries: commands(3, 4, 2) });
    expect(openReady(disk).recovered.entries).toEqual([...commands(1, 2), ...commands(3, 4, 2)]);
  });

  test("given a gap in the entries, then saving throws and names the entry", () => {
    const { storage } = openReady(formattedDisk());
    expect(() => storage.save(batch({ entries: commands(2, 2) }), () => {})).toThrow("Entry 2 cannot be saved");
    const [first, , third] = commands(1, 3);
    const torn = [first, third].filter((entry) => entry !== undefined);
    expect(() => storage.save(batch({ entries: torn }), () => {})).toThrow("Entry 3 cannot be saved where entry 2");
  });

  test("given one save, then its hard state and entries are written with one append and one flush", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk);
    disk.journal.length = 0;
    storage.save(batch({ hardState: voted(1), entries: commands(1, 3) }), () => {});
    expect(disk.journal).toEqual(["append log-0000000000000001", "flush log-0000000000000001"]);
  });

  test("given saves during a flush, then they share the next one, and complete in order", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk);
    disk.journal.length = 0;
    const ended: number[] = [];
    for (let index = 1; index <= 5; index += 1) {
      storage.save(batch({ entries: commands(index, index) }), ({ ok }) => ok && ended.push(index));
    }
    disk.step();
    expect(ended).toEqual([1]);
    disk.step();
    expect(ended).toEqual([1, 2, 3, 4, 5]);
    expect(disk.journal.filter((line) => line.startsWith("flush"))).toHaveLength(2);
    expect(storage.statistics()).toMatchObject({ saves: 5, flushes: 2 });
  });

  test("given saves that are started by callbacks of earlier saves, then they share a flush too", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk);
    const again = (index: number) => () => storage.save(batch({ entries: commands(index, index) }), () => {});
    storage.save(batch({ entries: commands(1, 1) }), () => {});
    storage.save(batch({ entries: commands(2, 2) }), again(4));
    storage.save(batch({ entries: commands(3, 3) }), again(5));
    disk.settle();
    expect(storage.statistics()).toMatchObject({ saves: 5, flushes: 3 });
    expect(openReady(disk).recovered.entries).toEqual(commands(1, 5));
  });

  test("given a flush that fails, then that save, all waiting and all later ones fail, and nothing is retried", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk);
    save(disk, storage, { entries: commands(1, 1) });
    disk.error = { kind: "full", message: "The card is full." };
    const results: unknown[] = [];
    storage.save(batch({ entries: commands(2, 2) }), (result) => results.push(result));
    storage.save(batch({ entries: commands(3, 3) }), (result) => results.push(result));
    disk.settle();
    const { error } = disk;
    disk.error = null;
    disk.journal.length = 0;
    storage.save(batch({ entries: commands(4, 4) }), (result) => results.push(result));
    disk.settle();
    expect(results).toEqual(Array.from({ length: 3 }, () => ({ ok: false, error })));
    expect(disk.journal).toEqual([]);
  });
});

describe("segments", () => {
  const options = { segmentBytesMax: 400 };

  test("given a log larger than a segment, then it continues in further segments, and all of it is recovered", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk, options);
    for (let index = 1; index <= 40; index += 1) {
      save(disk, storage, { hardState: voted(index), entries: commands(index, index) });
    }
    expect(storage.statistics().segments).toBeGreaterThan(5);
    const { recovered, storage: again } = openReady(disk, options);
    expect(recovered).toMatchObject({ hardState: voted(40), entries: commands(1, 40) });
    save(disk, again, { entries: commands(41, 41) });
    expect(openReady(disk, options).recovered.entries).toEqual(commands(1, 41));
  });

  test("given a full segment, then it is flushed completely before the next one is created", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk, options);
    save(disk, storage, { entries: commands(1, 9) });
    disk.journal.length = 0;
    save(disk, storage, { entries: commands(10, 10) });
    expect(disk.journal).toEqual([
      "flush log-0000000000000001",
      "replace log-0000000000000002",
      "remove marks",
      "append log-0000000000000002",
      "flush log-0000000000000002",
      "append marks",
      "append log-0000000000000002",
    ]);
  });
});

describe("the log is compacted", () => {
  const options = { segmentBytesMax: 300 };

  function grown(): { disk: MemoryDisk; storage: ReturnType<typeof openReady>["storage"] } {
    const disk = formattedDisk();
    const { storage } = openReady(disk, options);
    save(disk, storage, { hardState: voted(7) });
    for (let index = 1; index <= 30; index += 1) save(disk, storage, { entries: commands(index, index) });
    return { disk, storage };
  }

  test("given a snapshot, then the log before it is removed except the trailing entries, and everything is recovered", () => {
    const { disk, storage } = grown();
    const before = storage.statistics();
    expect(compact(disk, storage, 20, 5)).toEqual({ ok: true, value: null });
    const after = storage.statistics();
    expect(after.segments).toBeLessThan(before.segments);
    expect(after.sizeBytes).toBeLessThan(before.sizeBytes);
    expect(before.logBytesSinceSnapshot).toBeGreaterThan(1_000);
    expect(after.logBytesSinceSnapshot).toBeLessThan(500);
    const { recovered } = openReady(disk, options);
    expect(recovered.snapshot).toEqual(snapshotAt(20));
    expect(recovered.hardState).toEqual(voted(7));
    const first = recovered.entries[0]?.index ?? 0;
    expect(first).toBeGreaterThan(10);
    expect(first).toBeLessThanOrEqual(16);
    expect(recovered.entries).toEqual(commands(first, 30));
  });

  test("given a second snapshot, then the first is removed only after it is durable, and before any segment", () => {
    const { disk, storage } = grown();
    compact(disk, storage, 10, 0);
    disk.journal.length = 0;
    compact(disk, storage, 20, 0);
    const changes = disk.journal.filter((line) => !line.startsWith("flush") && !line.startsWith("append"));
    expect(changes.slice(0, 3)).toEqual([
      "replace snapshot-0000000000000020-1",
      "remove snapshot-0000000000000010-1",
      "remove snapshot-parts-1-0",
    ]);
    const removed = changes.slice(3);
    expect(removed.length).toBeGreaterThan(1);
    expect(removed).toEqual(removed.toSorted());
  });

  test("given concurrent saves, then compaction does not delay them", () => {
    const { disk, storage } = grown();
    const ended: string[] = [];
    startCompaction(storage, snapshotAt(20), 0, () => ended.push("compacted"));
    storage.save(batch({ entries: commands(31, 31) }), () => ended.push("saved"));
    disk.settle();
    expect(ended).toEqual(["saved", "compacted"]);
    expect(openReady(disk, options).recovered.entries.at(-1)).toEqual(commands(31, 31)[0]);
  });

  test("given a snapshot of an entry that is not durable yet, then the entry becomes durable first", () => {
    const { disk, storage } = grown();
    disk.journal.length = 0;
    storage.save(batch({ entries: commands(31, 31) }), () => {});
    startCompaction(storage, snapshotAt(31), 0);
    expect(disk.journal.some((line) => line.startsWith("replace snapshot"))).toBe(false);
    disk.settle();
    expect(disk.journal.findIndex((line) => line.startsWith("replace snapshot"))).toBeGreaterThan(2);
    expect(openReady(disk, options).recovered.snapshot).toEqual(snapshotAt(31));
  });

  test("given a snapshot beyond the end of the log, then storing it throws", () => {
    const { storage } = grown();
    expect(() => startCompaction(storage, snapshotAt(31), 0)).toThrow("the log ends at 30");
  });

  test("given a disk without space for the snapshot, then only the compaction fails, and saves still work", () => {
    const { disk, storage } = grown();
    const results: unknown[] = [];
    startCompaction(storage, snapshotAt(20), 0, (result) => results.push(result));
    stepUntil(disk, "replace snapshot");
    const error: DiskError = { kind: "full", message: "The card is full." };
    disk.error = error;
    disk.step();
    disk.error = null;
    disk.settle();
    expect(results).toEqual([{ ok: false, error }]);
    expect([...disk.files.keys()].filter((file) => file.startsWith("snapshot"))).toEqual([]);
    expect(save(disk, storage, { entries: commands(31, 31) }).ok).toBe(true);
    expect(openReady(disk, options).recovered).toMatchObject({ snapshot: null, entries: commands(1, 31) });
  });

  test("given a segment that cannot be removed, then no later one is removed, and the next compaction tries again", () => {
    const { disk, storage } = grown();
    startCompaction(storage, snapshotAt(20), 0);
    stepUntil(disk, "remove log");
    disk.error = { kind: "failed", message: "The card is read-only." };
    disk.settle();
    disk.error = null;
    expect(openReady(disk.copy(), options).recovered.snapshot).toEqual(snapshotAt(20));
    expect(disk.files.has("log-0000000000000001")).toBe(true);
    compact(disk, storage, 25, 0);
    expect(disk.files.has("log-0000000000000001")).toBe(false);
  });

  test("given a snapshot, when one of the same entry is stored, then that throws, and the snapshot remains", () => {
    const { disk, storage } = grown();
    compact(disk, storage, 20, 0);
    expect(() => compact(disk, storage, 20, 0)).toThrow("A snapshot as of entry 20 is stored already.");
    expect(openReady(disk, options).recovered.snapshot).toEqual(snapshotAt(20));
  });

  test("given a crash at any moment of a compaction, then nothing is missing", () => {
    const { disk, storage } = grown();
    compact(disk, storage, 10, 2);
    startCompaction(storage, snapshotAt(25), 2);
    for (let step = 0; step < 20; step += 1) {
      const { recovered } = openReady(disk.copy(), options);
      expect([10, 25]).toContain(recovered.snapshot?.index);
      expect(recovered.entries.at(-1)).toEqual(commands(30, 30)[0]);
      expect(recovered.entries[0]?.index ?? 0).toBeLessThanOrEqual((recovered.snapshot?.index ?? 0) + 1);
      disk.step();
    }
    expect(openReady(disk, options).recovered.snapshot?.index).toBe(25);
  });

  test("given overwritten entries in old segments, then a segment is removed only when none of its entries is needed", () => {
    const { disk, storage } = grown();
    save(disk, storage, { entries: commands(12, 14, 2) });
    startCompaction(storage, snapshotAt(13, 2), 0);
    disk.settle();
    expect(openReady(disk.copy(), options).recovered).toMatchObject({ snapshot: snapshotAt(13, 2) });
    expect(openReady(disk, options).recovered.entries.at(-1)).toEqual(commands(14, 14, 2)[0]);
    for (let index = 15; index <= 60; index += 1) save(disk, storage, { entries: commands(index, index, 2) });
    startCompaction(storage, snapshotAt(50, 2), 0);
    disk.settle();
    expect(disk.files.has("log-0000000000000001")).toBe(false);
  });
});

describe("a snapshot from the leader replaces the log", () => {
  const options = { segmentBytesMax: 300 };

  test("given a log, when a snapshot replaces it, then earlier entries do not reappear", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk, options);
    for (let index = 1; index <= 20; index += 1) save(disk, storage, { entries: commands(index, index) });
    save(disk, storage, { hardState: voted(4), snapshot: snapshotAt(10, 4), entries: commands(11, 12, 4) });
    const { recovered } = openReady(disk, options);
    expect(recovered).toMatchObject({
      hardState: voted(4),
      snapshot: snapshotAt(10, 4),
      entries: commands(11, 12, 4),
    });
    expect([...disk.files.keys()].filter((file) => file.startsWith("log"))).toHaveLength(1);
  });

  test("given a snapshot beyond the log, then the log continues after it, even after more restarts", () => {
    const disk = formattedDisk();
    save(disk, openReady(disk, options).storage, { entries: commands(1, 3) });
    save(disk, openReady(disk, options).storage, { hardState: voted(2), snapshot: snapshotAt(50, 2) });
    save(disk, openReady(disk, options).storage, { entries: commands(51, 52, 2) });
    const { recovered } = openReady(disk, options);
    expect(recovered).toMatchObject({ snapshot: snapshotAt(50, 2), entries: commands(51, 52, 2) });
  });

  test("given a crash at any moment of the installation, then the log is the old one or the new one", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk, options);
    save(disk, storage, { entries: commands(1, 9) });
    compact(disk, storage, 5, 0);
    let ended = false;
    storage.save(batch({ hardState: voted(4), snapshot: snapshotAt(7, 4) }), () => {
      ended = true;
    });
    for (let step = 0; step < 12; step += 1) {
      const { recovered } = openReady(disk.copy(), options);
      const old = { snapshot: snapshotAt(5), hardState: { term: 0, votedFor: null } };
      expect(recovered).toMatchObject(
        recovered.snapshot?.index === 5 ? old : { snapshot: snapshotAt(7, 4), entries: [] },
      );
      if (ended) expect(recovered.snapshot?.index).toBe(7);
      disk.step();
    }
    expect(ended).toBe(true);
  });

  test("given a power cut after the snapshot is stored and before the restart record, then the old log is used", () => {
    const disk = formattedDisk();
    save(disk, openReady(disk).storage, { entries: commands(1, 9) });
    const installed = disk.copy();
    save(installed, openReady(installed).storage, { snapshot: snapshotAt(7, 4) });
    for (const [file, bytes] of installed.files) if (file.startsWith("snapshot")) disk.files.set(file, bytes);
    expect(openReady(disk).recovered).toMatchObject({ snapshot: null, entries: commands(1, 9) });
  });

  test("given saves that wait for an installation, then all complete in order", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk, options);
    const ended: string[] = [];
    storage.save(batch({ entries: commands(1, 2) }), () => ended.push("entries"));
    storage.save(batch({ snapshot: snapshotAt(9, 3) }), () => ended.push("snapshot"));
    storage.save(batch({ entries: commands(10, 10, 3) }), () => ended.push("entry after it"));
    storage.save(batch({ snapshot: snapshotAt(20, 3) }), () => ended.push("another snapshot"));
    storage.save(batch({ hardState: voted(3) }), () => ended.push("hard state"));
    disk.settle();
    expect(ended).toEqual(["entries", "snapshot", "entry after it", "another snapshot", "hard state"]);
    expect(openReady(disk, options).recovered).toMatchObject({
      hardState: voted(3),
      snapshot: snapshotAt(20, 3),
      entries: [],
    });
    expect([...disk.files.keys()].filter((file) => file.startsWith("snapshot")).toSorted()).toEqual([
      "snapshot-0000000000000020-3",
      "snapshot-parts-2-0",
    ]);
  });

  test("given a compaction in progress when a leader sends its snapshot, then the compaction ends and leaves no file", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk, options);
    save(disk, storage, { entries: commands(1, 9) });
    const results: unknown[] = [];
    startCompaction(storage, snapshotAt(5), 0, (result) => results.push(result));
    storage.save(batch({ snapshot: snapshotAt(20, 3) }), (result) => results.push(result));
    disk.settle();
    expect(results).toMatchObject([{ ok: false }, { ok: true, value: null }]);
    expect([...disk.files.keys()].filter((file) => file.startsWith("snapshot")).toSorted()).toEqual([
      "snapshot-0000000000000020-3",
      "snapshot-parts-2-0",
    ]);
    expect(openReady(disk, options).recovered).toMatchObject({ snapshot: snapshotAt(20, 3), entries: [] });
  });

  test("given a disk that cannot store the snapshot, then the storage fails permanently", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk, options);
    disk.error = { kind: "full", message: "The card is full." };
    expect(save(disk, storage, { snapshot: snapshotAt(9) })).toEqual({ ok: false, error: disk.error });
    const { error } = disk;
    disk.error = null;
    expect(save(disk, storage, { hardState: voted(2) })).toEqual({ ok: false, error });
  });
});

/** Completes operations until the disk's journal has a line that starts with `request`. */
function stepUntil(disk: MemoryDisk, request: string): void {
  disk.journal.length = 0;
  for (let step = 0; step < 100; step += 1) {
    if (disk.journal.some((line) => line.startsWith(request))) return;
    disk.step();
  }
  throw new Error(`The disk was never asked to ${request}.`);
}
