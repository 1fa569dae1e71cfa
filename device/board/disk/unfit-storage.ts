/**
 * Checks that a data folder survives a reboot. A board whose storage forgets would break its votes and acknowledgements, and one
 * that starts without its disk would replace its own member. `hardware/image/storage.sh` makes the same check outside the sandbox.
 */

import { closeSync, existsSync, lstatSync, openSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { recordsFolder } from "../../backup/index.ts";
import { folderError } from "./data-folder-error.ts";
import { type Mount, parseMountPoints, parseMounts, uncoveredPoint } from "./mounts.ts";

/** Why a board must not use its data folder. `absent` may end by itself, when a slow disk is mounted. */
export type UnfitStorage = { readonly kind: "forgets" | "absent"; readonly reason: string };

/** A folder, its path without links, and the mount that has it. */
export type Place = { readonly folder: string; readonly path: string; readonly mount: Mount };

const restart = 'Then run "sudo systemctl restart adrift" there.';

/** Checks the folder, its log and its records, and changes nothing. Only for Linux. @throws {DataFolderError} if it cannot */
export function findUnfitStorage(data: string, fstab = "/etc/fstab"): UnfitStorage | null {
  try {
    const mounts = parseMounts(readFileSync("/proc/self/mountinfo", "utf8"));
    const points = parseMountPoints(existsSync(fstab) ? readFileSync(fstab, "utf8") : "").map(withoutLinks);
    for (const folder of [data, join(data, "log"), join(data, recordsFolder)]) {
      if (folder !== data && lstatSync(folder, { throwIfNoEntry: false }) === undefined) continue;
      const unfit = existsSync(folder) ? judgePlace(placeOf(folder, mounts), mounts, points) : missing(folder);
      if (unfit !== null) return unfit;
    }
    return null;
  } catch (error) {
    throw folderError(data, error);
  }
}

/** Judges a folder that exists. @param points the mount points of `/etc/fstab` */
export function judgePlace(
  { folder, path, mount }: Place,
  mounts: readonly Mount[],
  points: readonly string[],
): UnfitStorage | null {
  // The upper layer is usually out of sight. Even on a disk it may be erased at each boot, or ignore flushes.
  if (mount.type === "overlay") {
    const cure = "Switch the overlay off (raspi-config, Performance, Overlay File System), and reboot.";
    return { kind: "forgets", reason: `${folder} is on an overlay, which may lose all writes at a reboot. ${cure}` };
  }
  const memory = memoryOf(mount);
  if (memory !== null) {
    const cure = `Put it on a disk, with its content. ${restart}`;
    return { kind: "forgets", reason: `${folder} is in memory (${memory}), so a reboot loses it. ${cure}` };
  }
  const point = uncoveredPoint(path, mount, mounts, points);
  if (point === null) return null;
  const cure = "Connect that disk and reboot, or correct /etc/fstab.";
  return { kind: "absent", reason: `${folder} lacks its disk: ${point} is in /etc/fstab but not mounted. ${cure}` };
}

function memoryOf({ type, source }: Mount): string | null {
  if (["tmpfs", "ramfs", "devtmpfs", "rootfs"].includes(type)) return type;
  return /^\/dev\/z?ram\d/.test(source) ? source : null;
}

/** The service creates a missing data folder, and its sandbox leaves out a link that leads nowhere. */
function missing(folder: string): UnfitStorage {
  const cure = "Connect and mount its disk, or correct the link.";
  return { kind: "absent", reason: `${folder} is missing, or a link to a missing folder. ${cure}` };
}

/** Asks the kernel for the mount, since paths do not show which mounts hide others. */
function placeOf(folder: string, mounts: readonly Mount[]): Place {
  const descriptor = openSync(folder, "r");
  try {
    const [, id] = /^mnt_id:\s*(\d+)$/m.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, "utf8")) ?? [];
    const mount = mounts.find((each) => each.id === id);
    if (mount === undefined) throw new Error("its mount is not in /proc/self/mountinfo");
    return { folder, path: realpathSync(folder), mount };
  } finally {
    closeSync(descriptor);
  }
}

function withoutLinks(path: string): string {
  return existsSync(path) ? realpathSync(path) : path;
}
