/** Tests on small real file systems that are full or read-only. Mounting them needs root. */

import { execFileSync } from "node:child_process";
import { appendFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { boot, commands } from "../../storage/storage.fixture.ts";
import { openDataFolder, provision } from "./data-folder.ts";
import { openFileDisk } from "./file-disk.ts";
import { appendAndFlush, bytes, contentsOf, openLog, openReadyLog, resultOf, save } from "./folder.fixture.ts";

const isRoot = process.platform === "linux" && process.getuid?.() === 0;
if (!isRoot) console.warn("The tests of full and read-only disks are skipped: mounting disks needs root on Linux.");

describe.skipIf(!isRoot)("a real disk of one MiB", () => {
  let folder = "";

  beforeEach(() => {
    folder = temporaryFolder();
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", folder]);
  });
  afterEach(() => {
    execFileSync("umount", ["--lazy", folder]);
  });

  test("given a log that fills the disk, then a save fails as full, and no acknowledged entry is lost", async () => {
    const data = join(folder, "data");
    await provision(data, boot);
    writeFileSync(join(folder, "ballast"), new Uint8Array(700_000));
    const { logFolder, close } = await openDataFolder(data);
    const disk = await openFileDisk(logFolder);
    const { storage } = await openReadyLog(disk, { segmentBytesMax: 40_000 });
    let acknowledged = 0;
    for (;;) {
      const index = acknowledged + 1;
      const [command] = commands(index, index);
      if (command?.kind !== "command") throw new Error("The fixture returned no command.");
      const result = await save(storage, { entries: [{ ...command, data: "x".repeat(3_000) }] });
      if (!result.ok) {
        expect(result.error).toMatchObject({ kind: "full", message: expect.stringMatching(/disk is full. Make room/) });
        break;
      }
      acknowledged = index;
    }
    expect(acknowledged).toBeGreaterThan(50);
    expect(await save(storage, { entries: commands(acknowledged + 2, acknowledged + 2) })).toMatchObject({
      ok: false,
      error: { kind: "full" },
    });
    await disk.close();
    await close();
    // Closing the disk has released its reserved space, so fill the disk again.
    fill(join(folder, "filler"));

    await expect(openDataFolder(data)).rejects.toThrow(/there is no space left. Make room/);
    const whileFull = contentsOf(logFolder);
    const disk2 = await openFileDisk(logFolder);
    expect(await openLog(disk2)).toMatchObject({ kind: "failed", error: { kind: "full" } });
    expect(contentsOf(logFolder)).toEqual(whileFull);
    await disk2.close();

    rmSync(join(folder, "ballast"));
    rmSync(join(folder, "filler"));
    const again = await openDataFolder(data);
    const disk3 = await openFileDisk(again.logFolder);
    const { storage: healed, recovered } = await openReadyLog(disk3);
    expect(recovered.entries.length).toBeGreaterThanOrEqual(acknowledged);
    expect(recovered.entries.every(({ index }, at) => index === at + 1)).toBe(true);
    const next = recovered.entries.length + 1;
    expect(await save(healed, { entries: commands(next, next) })).toMatchObject({ ok: true });
    await disk3.close();
    await again.close();
  });

  test("given a read-only disk, then opening it fails, and the error says what to do", async () => {
    const data = join(folder, "data");
    await provision(data, boot);
    execFileSync("mount", ["-o", "remount,ro", folder]);
    for (const open of [() => openDataFolder(data), () => openFileDisk(join(data, "log"))]) {
      await expect(open()).rejects.toMatchObject({
        name: "DataFolderError",
        message: expect.stringMatching(/it cannot be written. Mount its disk with write access/),
      });
    }
    await expect(provision(join(folder, "other"), boot)).rejects.toMatchObject({ name: "DataFolderError" });
  });

  test("given an open disk that becomes read-only, then flushes and replacements fail, and reads still succeed", async () => {
    const disk = await openFileDisk(join(folder, "log"));
    expect(await resultOf((done) => disk.replace("boot", bytes("old"), done))).toMatchObject({ ok: true });
    execFileSync("mount", ["-o", "remount,ro", folder]);
    const failure = {
      ok: false,
      error: { kind: "failed", message: expect.stringMatching(/has become read-only/) },
    };
    expect(await appendAndFlush(disk, "log-1", "a")).toMatchObject(failure);
    expect(await resultOf((done) => disk.replace("boot", bytes("new"), done))).toMatchObject(failure);
    expect(await resultOf((done) => disk.remove("boot", done))).toMatchObject(failure);
    expect(await resultOf((done) => disk.read("boot", done))).toEqual({ ok: true, value: bytes("old") });
    await disk.close();
  });
});

/** Uses all free space of the disk. */
function fill(file: string): void {
  expect(() => {
    for (;;) appendFileSync(file, new Uint8Array(4_096));
  }).toThrow(/ENOSPC/);
}
