/** Each operation of a scenario fails in turn, on a disk that works before and afterwards. */

import { expect, test } from "vitest";
import type { Disk, DiskResult, Done } from "./disk.ts";
import { declareIncomplete, formatStorage } from "./format.ts";
import type { MemoryDisk } from "./memory-disk.fixture.ts";
import {
  batch,
  boot,
  commands,
  compact,
  finished,
  formattedDisk,
  openDisk,
  opened,
  openReady,
  save,
  snapshotAt,
} from "./storage.fixture.ts";

const failure = { ok: false, error: { kind: "failed", message: "The disk reports an error." } } as const;
/** Every save starts a segment. */
const options = { segmentBytesMax: 1 };

function usedDisk(): MemoryDisk {
  const disk = formattedDisk();
  const { storage } = openReady(disk, options);
  for (let index = 1; index <= 4; index += 1) save(disk, storage, { entries: commands(index, index) });
  compact(disk, storage, 2, 0);
  return disk;
}

/** Runs the scenario once for each of its operations, which fails in that run, and once without a failure. */
function forEachFailure(scenario: (failing: Disk, disk: MemoryDisk, failed: readonly string[]) => void): void {
  for (let failingNumber = 1, started = 1; failingNumber <= started + 1; failingNumber += 1) {
    const disk = usedDisk();
    const failed: string[] = [];
    let count = 0;
    const perform = <Value>(name: string, done: Done<Value>, start: () => void): void => {
      count += 1;
      if (count === failingNumber) {
        failed.push(name);
        disk.list(() => done(failure));
      } else start();
    };
    const failing: Disk = {
      append: (file, bytes) => disk.append(file, bytes),
      list: (done) => perform("list", done, () => disk.list(done)),
      read: (file, done) => perform(`read ${file}`, done, () => disk.read(file, done)),
      flush: (file, done) => perform(`flush ${file}`, done, () => disk.flush(file, done)),
      remove: (file, done) => perform(`remove ${file}`, done, () => disk.remove(file, done)),
      replace: (file, bytes, done) => perform(`replace ${file}`, done, () => disk.replace(file, bytes, done)),
    };
    scenario(failing, disk, failed);
    started = count;
  }
}

test("given any failure during opening, then the result is that error, never damage, and nothing is lost", () => {
  forEachFailure((failing, disk, failed) => {
    disk.files.set("snapshot-0000000000000009-1", new Uint8Array(0));
    disk.files.set("snapshot-parts-7-0", new Uint8Array(0));
    const result = opened(failing, () => disk.settle());
    // Superfluous parts are removed in the background.
    const isFatal = failed.some((operation) => operation !== "remove snapshot-parts-7-0");
    expect(result, failed.join()).toMatchObject(isFatal ? { kind: "failed", error: failure.error } : { kind: "ready" });
    expect(openReady(disk).recovered).toMatchObject({ snapshot: snapshotAt(2), entries: commands(3, 4) });
  });
});

test("given any failure during formatting, then it is reported, and the disk is as before or empty", () => {
  forEachFailure((failing, disk, failed) => {
    const result = finished(disk, (done) => formatStorage(failing, { ...boot, member: "ada.2" }, done));
    const after = openDisk(disk);
    if (failed.length === 0) expect([result.ok, after]).toMatchObject([true, { boot: { member: "ada.2" } }]);
    else expect(result).toEqual(failure);
    if (failed.length > 0 && after.kind !== "empty")
      expect(after).toMatchObject({ boot, recovered: { entries: commands(3, 4) } });
  });
});

test("given any failure during saves, then no save succeeds after one has failed, and all that succeeded are recovered", () => {
  forEachFailure((failing, disk, failed) => {
    const result = opened(failing, () => disk.settle(), options);
    if (result.kind !== "ready") return;
    const saves = [{ entries: commands(5, 5) }, { snapshot: snapshotAt(9) }, { entries: commands(10, 10) }];
    const results: DiskResult<null>[] = [];
    for (const each of saves) result.storage.save(batch(each), (saved) => results.push(saved));
    disk.settle();
    const succeeded = results.filter(({ ok }) => ok).length;
    expect(results.slice(succeeded)).toEqual(saves.slice(succeeded).map(() => failure));
    // A file that cannot be removed only takes space.
    expect(succeeded === saves.length, failed.join()).toBe(failed.every((name) => name.startsWith("remove")));
    if (succeeded < saves.length) expect(compact(disk, result.storage, 10, 0)).toEqual(failure);
    const { entries, snapshot } = openReady(disk).recovered;
    expect(entries.at(-1)?.index ?? snapshot?.index).toBeGreaterThanOrEqual([4, 5, 9, 10][succeeded] ?? 0);
  });
});

test("given any failure during a compaction, then it is reported, and the next compaction leaves only what is needed", () => {
  forEachFailure((failing, disk, failed) => {
    const result = opened(failing, () => disk.settle());
    if (result.kind !== "ready") return;
    const compacted = compact(disk, result.storage, 3, 0);
    expect(compacted.ok, failed.join()).toBe(failed.length === 0);
    expect(openReady(disk.copy()).recovered.entries.at(-1)?.index).toBe(4);
    // A failed flush of the log is permanent.
    if (compacted.ok || failed[0]?.startsWith("flush log")) return;
    expect(compact(disk, result.storage, 4, 0).ok).toBe(true);
    expect([...disk.files.keys()].filter((file) => /^(log|snapshot)/.test(file))).toHaveLength(3);
  });
});

test("given a disk that is known to have lost entries, then it opens as damaged until it is formatted", () => {
  const disk = usedDisk();
  finished(disk, (done) => declareIncomplete(disk, boot, done));
  const damage = { file: "boot", reason: expect.stringContaining("lost acknowledged entries") };
  expect(openDisk(disk)).toMatchObject({ kind: "damaged", damage, boot });
  finished(disk, (done) => formatStorage(disk, boot, done));
  expect(openDisk(disk).kind).toBe("ready");
});
