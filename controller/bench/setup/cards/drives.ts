/** Lists the drives of this machine, and what is on them. */

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import * as z from "zod/mini";
import { readTextFileOrNull } from "../../../../device/board/text-file.ts";
import { messageOf } from "../../../../device/errors.ts";
import { printable } from "../../../../device/printable.ts";
import { UserError } from "../../../base/shell.ts";
import { runTool } from "./tools.ts";

/** A drive, as lsblk reports it. */
export type Drive = {
  /** `/dev/sdb`. */
  readonly path: string;
  readonly kind: string;
  readonly sizeBytes: number;
  readonly model: string;
  /** Its bus: `usb`, `mmc` for a slot for cards, `emmc`, `sata`, ...; `null` if unknown. */
  readonly transport: string | null;
  /** Whether the drive can be unplugged, or its medium taken out. */
  readonly isRemovable: boolean;
  /** True for card readers and most USB sticks, but not for USB disks. */
  readonly hasRemovableMedium: boolean;
  readonly isReadOnly: boolean;
  readonly volumes: readonly Volume[];
  /** The mount points of the drive and its partitions. */
  readonly mountPoints: readonly string[];
};

/** A partition, an open volume of LUKS, LVM or RAID, or a drive that is formatted as a whole. */
export type Volume = Pick<Drive, "path" | "kind" | "sizeBytes"> & {
  /** A file system, or a container such as `crypto_LUKS`; `null` if unknown. */
  readonly content: string | null;
  readonly label: string | null;
};

/** Lists the drives. */
export type DriveList = () => Promise<readonly Drive[]>;

/** A description by which a person recognizes a drive, with an indented line for each volume. */
export function describeDrive({ path, model, sizeBytes, volumes }: Drive): string {
  const lines = volumes.map((volume) => {
    const label = volume.label === null ? "no label" : `"${volume.label}"`;
    return `${volume.path}  ${gigabytes(volume.sizeBytes)}  ${volume.content ?? "unknown content"}  ${label}`;
  });
  const contents = lines.length > 0 ? lines : ["no partitions, and no known file system"];
  return [`${path}  ${gigabytes(sizeBytes)}  ${model}`, ...contents].map((line) => printable(line)).join("\n        ");
}

/** A size in MB or GB. */
export function gigabytes(sizeBytes: number): string {
  if (sizeBytes < 1e9) return `${(sizeBytes / 1e6).toFixed(1)} MB`;
  return `${(sizeBytes / 1e9).toFixed(1)} GB`;
}

const columns = "PATH,TYPE,SIZE,MODEL,VENDOR,RM,HOTPLUG,RO,TRAN,FSTYPE,LABEL,PARTLABEL,MOUNTPOINTS";
/** Without `--tree`, these columns give a flat list, in which a drive has no partitions. */
const listOptions = ["--json", "--tree", "--bytes", "--output", columns];
const listMsMax = 10_000;

const device = z.object({
  path: z.string(),
  type: z.string(),
  size: z.nullable(z.number()),
  model: z.nullable(z.string()),
  vendor: z.nullable(z.string()),
  rm: z.boolean(),
  hotplug: z.boolean(),
  ro: z.boolean(),
  tran: z.nullable(z.string()),
  fstype: z.nullish(z.string()),
  label: z.nullable(z.string()),
  partlabel: z.nullish(z.string()),
  mountpoints: z.array(z.nullable(z.string())),
  get children() {
    return z.optional(z.array(device));
  },
});
const listing = z.object({ blockdevices: z.array(device) });

type Device = z.output<typeof device>;

/** Lists the drives with lsblk. @throws {UserError} if lsblk is missing or fails */
export async function listDrives(): Promise<readonly Drive[]> {
  const run = promisify(execFile);
  const { stdout } = await run("lsblk", listOptions, { timeout: listMsMax }).catch((error: unknown) => {
    throw new UserError(
      `The drives of this machine cannot be listed (${messageOf(error).trim()}). ` +
        "Cards are written on Linux, with lsblk of util-linux 2.37 or later; elsewhere write an image with --out, and copy it to the card " +
        "with Raspberry Pi Imager (no customisation).",
    );
  });
  const { blockdevices } = listing.parse(JSON.parse(stdout));
  return blockdevices.flatMap((each) => partsOf(each)).map((each) => driveOf(each, blockdevices));
}

/** Reads what lsblk did not report from the drive itself. lsblk asks udev, which containers and WSL may lack. */
export async function probeDrive(drive: Drive): Promise<Drive> {
  if (drive.volumes.length > 0) return { ...drive, volumes: await Promise.all(drive.volumes.map(probeVolume)) };
  const { path, kind, sizeBytes } = drive;
  const whole = await probeVolume({ path, kind, sizeBytes, content: null, label: null });
  return whole.content === null ? drive : { ...drive, volumes: [whole] };
}

async function probeVolume(volume: Volume): Promise<Volume> {
  if (volume.content !== null) return volume;
  const read = async (tag: string): Promise<string | null> => {
    // It fails for a blank volume, and without the permission to read it.
    const value = await runTool(["blkid", "--probe", "-o", "value", "-s", tag, volume.path]).catch(() => "");
    return value.trim() || null;
  };
  return { ...volume, content: await read("TYPE"), label: (await read("LABEL")) ?? volume.label };
}

/** Partitions are listed as drives too, so that they can be refused with a reason. */
function driveOf(found: Device, all: readonly Device[]): Drive {
  const parts = partsOf(found);
  return {
    path: found.path,
    kind: kindOf(found),
    sizeBytes: found.size ?? 0,
    model:
      [found.vendor, found.model]
        .map((word) => word?.trim() ?? "")
        .join(" ")
        .trim() || "unnamed",
    transport: transportOf(found, all),
    isRemovable: found.rm || found.hotplug,
    hasRemovableMedium: found.rm,
    isReadOnly: found.ro,
    volumes: parts.filter((part) => part !== found || part.fstype || part.label).map((part) => volumeOf(part)),
    mountPoints: parts.flatMap(({ mountpoints }) => mountpoints.filter((place) => place !== null)),
  };
}

function volumeOf(part: Device): Volume {
  const { path, size, fstype = null, label, partlabel = null } = part;
  return { path, kind: kindOf(part), sizeBytes: size ?? 0, content: fstype, label: label ?? partlabel };
}

function kindOf({ type }: Device): string {
  return type === "loop" ? "disk" : type;
}

/** lsblk lists a soldered eMMC like an SD card. Only an eMMC has boot areas, or the type MMC instead of SD. */
function transportOf({ path, tran }: Device, all: readonly Device[]): string | null {
  const [, name] = /^\/dev\/(mmcblk\d+)/.exec(path) ?? [];
  if (name === undefined) return tran;
  if (all.some((other) => other.path === `/dev/${name}boot0`)) return "emmc";
  return readTextFileOrNull(`/sys/block/${name}/device/type`)?.trim() === "MMC" ? "emmc" : "mmc";
}

function partsOf(found: Device): readonly Device[] {
  return [found, ...(found.children ?? []).flatMap((child) => partsOf(child))];
}
