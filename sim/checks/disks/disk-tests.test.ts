import { describe, expect, inject, test } from "vitest";
import { createRandom } from "../../../device/random.ts";
import {
  boot,
  commands,
  compact,
  formattedDisk,
  openReady,
  save,
  voted,
} from "../../../device/storage/storage.fixture.ts";
import type { DiskChange } from "./disk-changes.ts";
import { tryChangedDisks } from "./disk-tests.ts";

describe("given a disk with several segments and a snapshot", () => {
  const disk = formattedDisk();
  const { storage } = openReady(disk, { segmentBytesMax: 300 });
  for (let index = 1; index <= 12; index += 1) save(disk, storage, { entries: commands(index, index) });
  compact(disk, storage, 6, 0);
  save(disk, storage, { hardState: voted(2) });
  disk.files.delete("marks");

  const tryOnly = (allows: DiskChange["allows"], removed: (files: readonly string[]) => string | undefined) => {
    const apply: DiskChange["apply"] = ({ files }) => {
      files.delete(removed([...files.keys()].sort()) ?? expect.unreachable());
      return "a file is missing";
    };
    return tryChangedDisks(disk.files, boot, createRandom(1), [{ allows, apply }]);
  };

  test("when copies of it are changed, then the board recognizes each change, and the disk itself stays as it is", () => {
    const before = disk.copy().files;
    for (let seed = 0; seed < (inject("isThorough") ? 300 : 10); seed += 1) {
      expect(tryChangedDisks(disk.files, boot, createRandom(seed))).toBeNull();
    }
    expect(disk.files).toEqual(before);
  });

  test("when the result is not one that the change allows, then that is reported", () => {
    expect(tryOnly(["refused"], () => "boot")).toMatchObject({
      invariant: "a changed disk is recognized",
      detail: expect.stringContaining('a file is missing; the result is "damaged", not "refused"'),
    });
  });

  test("when a copy opens without the end of its log, then that is reported", () => {
    const newestSegment = (files: readonly string[]) => files.findLast((file) => file.startsWith("log-"));
    expect(tryOnly(["opens"], newestSegment)).toMatchObject({ invariant: "a disk opens whole or not at all" });
  });
});
