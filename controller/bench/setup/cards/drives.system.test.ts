import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { platform } from "../../../../device/board/platform.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { refusalOf } from "./drive-checks.ts";
import { describeDrive, listDrives } from "./drives.ts";

/** Lets the real lsblk read a system with an eMMC, an SD card, and a stick whose partition has the label HOLIDAYS. */
async function listedDrive(mountinfo: string, wanted = "/dev/sdx") {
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
  put("dev", { sdx: "ID_MODEL=Stick", sdx1: "ID_FS_LABEL_ENC=HOLIDAYS\nID_FS_TYPE=exfat" });
  for (const [minor, name] of ["mmcblk80", "mmcblk80boot0", "mmcblk81"].entries()) {
    put(`sys/devices/mmc/block/${name}`, { dev: `179:${minor}`, size: 64e6, removable: 0, ro: 0 });
    link(`sys/block/${name}`, `../devices/mmc/block/${name}`);
    link(`sys/dev/block/179:${minor}`, `../../devices/mmc/block/${name}`);
  }
  put("proc/self", { mountinfo });
  put("bin", { lsblk: `#!/bin/sh\nexec ${platform.findProgram("lsblk")} --sysroot '${root}' "$@"` });
  vi.stubEnv("PATH", `${join(root, "bin")}${delimiter}${process.env["PATH"]}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return (await listDrives()).find(({ path }) => path === wanted);
}

describe.skipIf(lacks("lsblk"))("with the real lsblk", () => {
  test("a drive shows the label of its partition", async () => {
    expect(describeDrive(await listedDrive(""))).toContain('/dev/sdx1  32.3 GB  exfat  "HOLIDAYS"');
  });

  test.each([
    ["/dev/mmcblk80", expect.stringContaining("eMMC")],
    ["/dev/mmcblk80boot0", expect.stringContaining("eMMC")],
    ["/dev/mmcblk81", null],
  ])("an eMMC is refused, but an SD card is not: %s", async (path, refusal) => {
    expect(refusalOf(await listedDrive("", path), null)).toEqual(refusal);
  });

  test("a drive is refused if the system runs from its partition", async () => {
    const drive = await listedDrive("21 1 8:17 / / rw - ext4 /dev/sdx1 rw");
    expect(refusalOf(drive, null)).toContain("from which this machine runs");
  });
});
