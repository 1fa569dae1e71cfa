import { describe, expect, test } from "vitest";
import { formatStorage, openStorage } from "./index.ts";
import { MemoryDisk } from "./memory-disk.fixture.ts";
import { snapshotPartsFile } from "./snapshot-file.ts";
import {
  batch,
  boot,
  commands,
  compact,
  finished,
  formattedDisk,
  openDisk,
  openReady,
  save,
  snapshotAt,
  voted,
} from "./storage.fixture.ts";
import type { Opened } from "./storage.ts";

describe("a disk is opened", () => {
  test("given a new disk, then it is empty, even with foreign files", () => {
    const disk = new MemoryDisk();
    disk.files.set("lost-and-found", new Uint8Array(3));
    expect(openDisk(disk)).toEqual({ kind: "empty" });
  });

  test("given a formatted disk, then its member starts with an empty log", () => {
    const { boot: found, recovered } = openReady(formattedDisk());
    expect(found).toEqual(boot);
    expect(recovered).toEqual({
      hardState: { term: 0, votedFor: null },
      snapshot: null,
      entries: [],
      tornTail: null,
      damagedSnapshot: null,
      foreignFiles: [],
    });
  });

  test("given formatting interrupted at any moment, then the disk opens as empty and can be formatted again", () => {
    for (let steps = 0; steps < 4; steps += 1) {
      const disk = new MemoryDisk();
      formatStorage(disk, boot, () => {});
      for (let step = 0; step < steps; step += 1) disk.step();
      const after = disk.copy();
      expect(openDisk(after)).toEqual({ kind: "empty" });
      formatStorage(after, boot, () => {});
      after.settle();
      expect(openDisk(after).kind).toBe("ready");
    }
  });

  test("given a disk with a log, when it is formatted for a new member, then nothing of the old member remains", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk, { segmentBytesMax: 100 });
    save(disk, storage, { hardState: voted(3), entries: commands(1, 9) });
    save(disk, storage, { entries: commands(10, 12) });
    compact(disk, storage, 4, 2);
    disk.files.set("notes", new Uint8Array(1));
    formatStorage(disk, { ...boot, member: "ada.2" }, () => {});
    disk.settle();
    const { boot: found, recovered } = openReady(disk);
    expect(found.member).toBe("ada.2");
    expect(recovered).toMatchObject({ hardState: { term: 0 }, entries: [], snapshot: null, foreignFiles: ["notes"] });
    expect([...disk.files.keys()].sort()).toEqual(["boot", "log-0000000000000001", "notes"]);
  });

  test("given the disk of another board or cluster, then it is refused, and both names are reported", () => {
    const results: Opened[] = [];
    const disk = formattedDisk();
    for (const identity of [
      { ...boot, board: "bob" },
      { ...boot, cluster: "other" },
    ]) {
      openStorage(
        disk,
        identity,
        {},
        () => {},
        (opened) => results.push(opened),
      );
    }
    disk.settle();
    expect(results).toEqual([
      {
        kind: "refused",
        file: "boot",
        reason: "the disk belongs to board ada of cluster bench, and this is board bob of cluster bench",
      },
      {
        kind: "refused",
        file: "boot",
        reason: "the disk belongs to board ada of cluster bench, and this is board ada of cluster other",
      },
    ]);
  });

  test("given a segment of another member, then the disk is refused", () => {
    const other = new MemoryDisk();
    formatStorage(other, { ...boot, member: "ada.2" }, () => {});
    other.settle();
    const disk = formattedDisk();
    disk.files.set("log-0000000000000001", other.files.get("log-0000000000000001") ?? new Uint8Array(0));
    expect(openDisk(disk)).toMatchObject({
      kind: "refused",
      file: "log-0000000000000001",
      reason: expect.stringContaining("ada.2 (board ada, cluster bench)"),
    });
  });

  test("given a disk that fails, then opening fails with its error", () => {
    const disk = formattedDisk();
    disk.error = { kind: "failed", message: "The card was pulled out." };
    expect(openDisk(disk)).toEqual({ kind: "failed", error: disk.error });
  });

  test("given a disk that an interrupted snapshot has filled, then that snapshot is removed, and the disk opens", () => {
    const disk = formattedDisk();
    const parts = snapshotPartsFile(1, 0);
    disk.files.set(parts, new Uint8Array(9));
    const full = { ok: false, error: { kind: "full", message: "The disk is full." } } as const;
    const replace = disk.replace.bind(disk);
    disk.replace = (file, bytes, done) => {
      if (disk.files.has(parts)) disk.list(() => done(full));
      else replace(file, bytes, done);
    };
    expect(openDisk(disk).kind).toBe("ready");
  });

  test("given foreign files, then they are reported and not changed", () => {
    const disk = formattedDisk();
    for (const file of ["log-12", "notes", "snapshot-latest"]) disk.files.set(file, new Uint8Array(2));
    expect(openReady(disk).recovered.foreignFiles).toEqual(["log-12", "notes", "snapshot-latest"]);
    expect([...disk.files.keys()]).toEqual(expect.arrayContaining(["log-12", "notes", "snapshot-latest"]));
  });

  test("given names that almost match those of stored files, then opening and formatting leave these files alone", () => {
    const disk = formattedDisk();
    save(disk, openReady(disk).storage, { snapshot: snapshotAt(9) });
    const similar = [...disk.files.keys()].flatMap((file) => [
      `old.${file}`,
      `${file}.old`,
      `${file}${"0".repeat(16)}`,
    ]);
    for (const file of similar) disk.files.set(file, new Uint8Array(2));
    expect(openReady(disk).recovered.foreignFiles).toEqual(similar.sort());
    finished(disk, (done) => formatStorage(disk, boot, done));
    expect(openReady(disk).recovered.foreignFiles).toEqual(similar);
  });

  test("given nothing but a snapshot, then that is damage, and not a new disk", () => {
    const disk = new MemoryDisk();
    disk.files.set("snapshot-0000000000000009-1", new Uint8Array(2));
    expect(openDisk(disk)).toMatchObject({ kind: "damaged", damage: { file: "boot" } });
  });
});

describe("a member's identity and progress", () => {
  test("given initial members and a cluster identity, then both outlast the first segment", () => {
    const disk = new MemoryDisk();
    const owner = { ...boot, founders: ["ada", "grace"] };
    finished(disk, (done) => formatStorage(disk, owner, done, { id: "c1" }));
    const { storage } = openReady(disk, { segmentBytesMax: 1 });
    // Older versions would ignore the initial members.
    expect(storage.label).toBe(7);
    save(disk, storage, { entries: commands(1, 2) });
    compact(disk, storage, 2, 0);
    expect(disk.files.has("log-0000000000000001")).toBe(false);
    expect(openReady(disk)).toMatchObject({ boot: owner, storage: { founding: { id: "c1" } } });
  });

  test.each([
    ["a term", { hardState: voted(2) }, true],
    ["a vote", { hardState: { term: 1, votedFor: "ada" } }, true],
    ["an entry", { entries: commands(1, 1) }, true],
    ["a snapshot", { snapshot: snapshotAt(9) }, true],
    ["an identity", { founding: { id: "c1" } }, true],
    ["the same hard state", { hardState: voted(1) }, false],
    ["nothing", {}, false],
  ])("given a save of %s, then only a durable change is progress, and a restart is none", (_, change, isChange) => {
    const disk = formattedDisk();
    const { storage } = openReady(disk);
    save(disk, storage, { hardState: voted(1) });
    const before = storage.progress;
    storage.save(batch(change), () => {});
    expect([storage.progress, storage.founding]).toEqual([before, null]);
    disk.settle();
    expect(Math.sign(storage.progress - before)).toBe(isChange ? 1 : 0);
    const { progress, founding } = storage;
    expect(openReady(disk).storage).toMatchObject({ progress, founding });
    save(disk, openReady(disk, { segmentBytesMax: 1 }).storage, {});
    expect(openReady(disk).storage).toMatchObject({ progress, founding });
  });

  test("given that all segments with changes are removed, then progress does not fall after a restart", () => {
    const disk = formattedDisk();
    const { storage } = openReady(disk, { segmentBytesMax: 1 });
    save(disk, storage, { entries: commands(1, 5) });
    compact(disk, storage, 5, 0);
    expect(openReady(disk).storage.progress).toBeGreaterThanOrEqual(storage.progress);
  });
});
