/** Small images of cards for tests. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { lacks } from "../../../../test/parts.fixture.ts";

export const bootStartBytes = 1 << 20;
const smallBootBytes = 16 << 20;
const rootBytes = 1 << 20;

/** The partition table of an image with a boot partition and a root partition. */
export function partitionTable(bootBytes = smallBootBytes): Uint8Array {
  const view = new DataView(new ArrayBuffer(512));
  writePartition(view, 0, 0x0c, bootStartBytes, bootBytes);
  writePartition(view, 1, 0x83, bootStartBytes + bootBytes, rootBytes);
  view.setUint16(510, 0xaa55, true);
  return new Uint8Array(view.buffer);
}

/** The size of such an image, by default. */
export const imageBytes = bootStartBytes + smallBootBytes + rootBytes;

/** Makes an image like that of Raspberry Pi OS, with these files on its boot partition. Needs mtools. */
export function makeStockImage(
  path: string,
  files: Readonly<Record<string, string>>,
  bootBytes = smallBootBytes,
): void {
  writeFileSync(path, partitionTable(bootBytes));
  truncateSync(path, bootStartBytes + bootBytes + rootBytes);
  const partition = `${path}@@${bootStartBytes}`;
  execFileSync("mformat", ["-i", partition, "-T", String(bootBytes / 512), "::"]);
  const folder = mkdtempSync(join(tmpdir(), "adrift-stock-"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  execFileSync("mcopy", ["-i", partition, ...Object.keys(files).map((name) => join(folder, name)), "::/"]);
  rmSync(folder, { recursive: true });
}

/** Whether tests that need mtools are skipped. */
export const skipsCards: boolean = lacks("mcopy");

/** The text of a file on the boot partition of such an image; `null` if there is none. */
export function textOn(image: string, path: string): string | null {
  try {
    const args = ["-i", `${image}@@${bootStartBytes}`, `::/${path}`];
    return execFileSync("mtype", args, { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
  } catch {
    return null;
  }
}

/**
 * The files of Raspberry Pi OS with cloud-init, as far as they matter: see `stage1/00-boot-files` and `stage2/04-cloud-init` in
 * RPi-Distro/pi-gen. Unlike there, the command line already names an instance.
 */
export const cloudInitFiles = {
  "config.txt": "arm_64bit=1\n",
  "cmdline.txt": "console=serial0,115200 console=tty1 root=PARTUUID=1234abcd-02 rootwait ds=nocloud;i=stock\n",
  "user-data": "#cloud-config\n",
  "meta-data": "instance-id: stock\n",
  "network-config": "network: { version: 2 }\n",
} as const;

function writePartition(view: DataView, index: number, type: number, start: number, size: number): void {
  const at = 446 + index * 16;
  view.setUint8(at + 4, type);
  view.setUint32(at + 8, start / 512, true);
  view.setUint32(at + 12, size / 512, true);
}
