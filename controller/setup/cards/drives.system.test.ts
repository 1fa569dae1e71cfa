import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { platform } from "../../../device/board/platform.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { describeDrive, listDrives, refusalOf } from "./drives.ts";

/** Lets the real lsblk read a system whose only drive is removable, and has one partition with the label HOLIDAYS. */
async function listedDrive(mountinfo: string) {
  const root = temporaryFolder();
  const put = (folder: string, files: Record<string, string | number>) => {
    mkdirSync(join(root, folder), { recursive: true });
    for (const [name, text] of Object.entries(files))
      writeFileSync(join(root, folder, name), `${text}\n`, { mode: 0o755 });
  };
  const link = (path: string, target: string) => {
    put(dirname(path), {});
    symlinkSync(target, join(root, path));
  };
  const drive = "devices/usb/block/sdx";
  put(`sys/${drive}`, { dev: "8:16", size: 64e6, removable: 1, ro: 0 });
  put(`sys/${drive}/sdx1`, { dev: "8:17", size: 63e6, partition: 1, start: 2_048, ro: 0 });
  link("sys/block/sdx", `../${drive}`);
  link("sys/dev/block/8:16", `../../${drive}`);
  link("sys/dev/block/8:17", `../../${drive}/sdx1`);
  put("dev", { sdx: "ID_MODEL=Stick", sdx1: "ID_FS_LABEL_ENC=HOLIDAYS" });
  put("proc/self", { mountinfo });
  put("bin", { lsblk: `#!/bin/sh\nexec ${platform.findProgram("lsblk")} --sysroot '${root}' "$@"` });
  vi.stubEnv("PATH", `${join(root, "bin")}${delimiter}${process.env["PATH"]}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return (await listDrives()).find(({ path }) => path === "/dev/sdx");
}

describe.skipIf(lacks("lsblk"))("with the real lsblk", () => {
  test("a drive shows the label of its partition", async () => {
    expect(describeDrive(await listedDrive(""))).toContain("(labels: HOLIDAYS)");
  });

  test("a drive is refused if the system runs from its partition", async () => {
    const drive = await listedDrive("21 1 8:17 / / rw - ext4 /dev/sdx1 rw");
    expect(refusalOf(drive, null)).toContain("from which this machine runs");
  });
});
