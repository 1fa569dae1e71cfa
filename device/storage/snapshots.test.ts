/** Snapshots of many parts, and the space that they take. */

import { expect, test } from "vitest";
import type { StatePart } from "../raft/types.ts";
import type { MemoryDisk } from "./memory-disk.fixture.ts";
import { openStorage } from "./open.ts";
import {
  boot,
  commands,
  compact,
  finished,
  formattedDisk,
  openDisk,
  openReady,
  partsOf,
  save,
  snapshotAt,
  voted,
} from "./storage.fixture.ts";
import type { Opened, Storage } from "./storage.ts";

function filesOf(disk: MemoryDisk, pattern: RegExp): readonly string[] {
  return [...disk.files.keys()].filter((file) => pattern.test(file)).sort();
}

function expectSizes(disk: MemoryDisk, storage: Storage): void {
  const bytesOf = (pattern: RegExp): number =>
    filesOf(disk, pattern).reduce((sum, file) => sum + (disk.files.get(file)?.length ?? 0), 0);
  expect(storage.statistics()).toMatchObject({
    sizeBytes: bytesOf(/^(log|snapshot)/),
    snapshotBytes: bytesOf(/^snapshot/),
  });
}

test.each([
  [1, 0],
  [17, 1],
  [18, 2],
  [90, 6],
])(
  "given a snapshot of %i parts, then it has %i more files, is read in order, and is removed completely",
  (count, files) => {
    const disk = formattedDisk();
    const { storage } = openReady(disk, { segmentBytesMax: 1 });
    save(disk, storage, { founding: { id: "c1" }, entries: commands(1, 9) });
    const parts = Array.from({ length: count }, (_, number) => ({
      data: `part\n${number}`,
      isLast: number === count - 1,
    }));
    finished(disk, (done) => storage.compact(snapshotAt(5), parts.values(), 0, done));
    expect(filesOf(disk, /^snapshot-parts/)).toHaveLength(files);
    expectSizes(disk, storage);

    const read: [number, StatePart][] = [];
    const results: Opened[] = [];
    openStorage(
      disk,
      boot,
      {},
      (...part) => read.push(part),
      (result) => results.push(result),
    );
    disk.settle();
    expect(read).toEqual([...parts.entries()]);
    const again = results[0]?.kind === "ready" ? results[0].storage : expect.unreachable();
    expectSizes(disk, again);
    compact(disk, again, 9, 0);
    expect(filesOf(disk, /^snapshot/)).toHaveLength(2);
    expect(openReady(disk).recovered.snapshot).toEqual(snapshotAt(9));
  },
);

test("given a log that grows, then the bytes since the snapshot count all of it, until a snapshot is stored or received", () => {
  const disk = formattedDisk();
  save(disk, openReady(disk).storage, { entries: commands(1, 20) });
  const { storage } = openReady(disk, { segmentBytesMax: 1 });
  save(disk, storage, { entries: commands(21, 21) });
  expect(storage.statistics().logBytesSinceSnapshot).toBe(storage.statistics().sizeBytes);
  save(disk, storage, { snapshot: snapshotAt(30) });
  expect(storage.statistics().logBytesSinceSnapshot).toBeLessThan(500);
});

test.each([0, 1, 2, 5])(
  "given an entry in each segment, then a compaction keeps exactly %i trailing entries",
  (trailing) => {
    const disk = formattedDisk();
    const { storage } = openReady(disk, { segmentBytesMax: 1 });
    for (let index = 1; index <= 6; index += 1) save(disk, storage, { entries: commands(index, index) });
    compact(disk, storage, 5, trailing);
    expect(openReady(disk).recovered.entries).toEqual(commands(6 - trailing, 6));
  },
);

test.each([{}, { hardState: voted(2) }, { founding: { id: "c1" } }, { entries: commands(1, 1) }])(
  "given a leader's first part with %j, then all of it is stored, and a part alone needs no flush of the log",
  (records) => {
    const disk = formattedDisk();
    const { storage } = openReady(disk);
    const [first, last] = [partsOf(snapshotAt(9)).slice(0, 1), partsOf(snapshotAt(9)).slice(1)];
    expect(save(disk, storage, { ...records, parts: first }).ok).toBe(true);
    expect(storage.statistics().flushes).toBe(Object.keys(records).length);
    const interrupted = openReady(disk.copy());
    expect({ ...interrupted.recovered, founding: interrupted.storage.founding }).toMatchObject({
      ...records,
      snapshot: null,
    });
    save(disk, storage, { parts: last, snapshot: snapshotAt(9) });
    expect(openReady(disk).recovered.snapshot).toEqual(snapshotAt(9));
  },
);

test.each(["a new leader", "a restart"])(
  "given a transfer that %s interrupts, then its parts are removed, and the next one works",
  (cause) => {
    const disk = formattedDisk();
    const { storage } = openReady(disk);
    save(disk, storage, { parts: partsOf(snapshotAt(7)).slice(0, 1) });
    const [abandoned] = filesOf(disk, /^snapshot/);
    save(disk, cause === "a restart" ? openReady(disk).storage : storage, { snapshot: snapshotAt(9, 2) });
    expect(filesOf(disk, /^snapshot/)).not.toContain(abandoned);
    expect(openReady(disk).recovered.snapshot).toEqual(snapshotAt(9, 2));
  },
);

test("given a missing file of the only snapshot, then that is damage, unless a file of an unknown name may replace it", () => {
  const disk = formattedDisk();
  save(disk, openReady(disk).storage, { snapshot: snapshotAt(9) });
  const [file = ""] = filesOf(disk, /^snapshot-parts/);
  disk.files.delete(file);
  disk.files.set("old-snapshot-9", new Uint8Array(0));
  expect(openDisk(disk)).toMatchObject({
    kind: "damaged",
    damage: { file, reason: expect.stringContaining("missing") },
  });
  for (const unknown of ["snapshot-next", "log-next"]) {
    disk.files.set(unknown, new Uint8Array(0));
    expect(openDisk(disk)).toMatchObject({ kind: "refused", file: unknown, reason: expect.stringContaining(file) });
  }
});

test.each([
  [{ id: "c1" }, "damaged"],
  [{ id: "c1", isTentative: true }, "ready"],
] as const)(
  "given a snapshot taken under the identity %j, when the log has another, then the disk is %s",
  (founding, kind) => {
    const disk = formattedDisk();
    const { storage } = openReady(disk);
    save(disk, storage, { founding });
    save(disk, storage, { snapshot: snapshotAt(9) });
    save(disk, storage, { founding: { id: "c2" } });
    expect(openDisk(disk).kind).toBe(kind);
  },
);
