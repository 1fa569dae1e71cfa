import { describe, expect, test } from "vitest";
import { formatStorage, openStorage } from "./index.ts";
import { MemoryDisk } from "./memory-disk.fixture.ts";
import { snapshotPartsFile } from "./snapshot-file.ts";
import { boot, commands, compact, formattedDisk, openDisk, openReady, save, voted } from "./storage.fixture.ts";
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
});
