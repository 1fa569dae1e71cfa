/** Decides which drives may be overwritten. */

import { printable } from "../../../../device/printable.ts";
import { commandText } from "../../../base/command-text.ts";
import { type Drive, gigabytes } from "./drives.ts";

/** A larger drive is not a card but a disk. This is the size of a 512 GB card. */
const cardBytesMax = 513_000_000_000;
/** Above the size of a 256 GB card, disks are more common than cards. */
const usualBytesMax = 257_000_000_000;

const readerModel = /card|reader|(\b|micro)sd(hc|xc)?\b|\bmmc|storage device|massstorageclass/i;
const diskModel = /ssd|hdd|nvme|sata|hard ?(disk|drive)/i;
/** As libblkid names them. The members of LVM, RAID and ZFS end in `_member`. */
const diskContent = /^(crypto_LUKS|BitLocker|ntfs|apfs|hfsplus|xfs|btrfs|.*_member)$/;
/** The partitions of Raspberry Pi OS, and of Adrift's image. */
const systemLabels = ["bootfs,rootfs", "RASPIFIRM,RASPIROOT"];

/** The reason why a drive must not be written, with advice; `null` if it may be. */
export function refusalOf(drive: Drive, neededBytes: number | null): string | null {
  const { path, mountPoints } = drive;
  const name = `${path} (${printable(drive.model)})`;
  if (drive.kind !== "disk") {
    return `${path} is not a whole drive (${drive.kind}): name the drive itself, such as /dev/sdb or /dev/mmcblk0.`;
  }
  if (drive.sizeBytes === 0) return `${path} is empty: no card is in the reader. Put one in.`;
  if (mountPoints.some((place) => place === "/" || place.startsWith("/boot") || place === "[SWAP]")) {
    return `${path} is the drive from which this machine runs. Name the card's drive.`;
  }
  if (drive.transport === "emmc") return `${path} is an eMMC, this machine's built-in storage. Name the card's drive.`;
  const isCardReader = drive.isRemovable || drive.transport === "usb" || drive.transport === "mmc";
  if (!isCardReader) return `${name} is not removable, so it is not an SD card. Name the card's drive.`;
  if (drive.sizeBytes > cardBytesMax) {
    return `${name} has ${gigabytes(drive.sizeBytes)}: too large for a card. Name the card's drive.`;
  }
  const use = useOf(drive);
  if (use !== null) return `${path} is in use: ${use}, and try again.`;
  if (drive.isReadOnly) return `${path} is read-only: push the small switch at the edge of the card's adapter up.`;
  if (neededBytes !== null && drive.sizeBytes < neededBytes) {
    return `${path} has ${gigabytes(drive.sizeBytes)}, but the image needs ${gigabytes(neededBytes)}. Take a larger card.`;
  }
  return null;
}

/**
 * The signs that a drive is a disk; empty if it looks like a card. USB does not report the kind of a medium, so this is a
 * heuristic. A drive with a Pi's system counts as a card, because a Pi also boots from USB.
 */
export function signsOfDisk(drive: Drive): readonly string[] {
  const { volumes, hasRemovableMedium } = drive;
  const model = drive.model.replaceAll("_", " ");
  const isReader = drive.transport === "mmc" || (hasRemovableMedium && readerModel.test(model));
  if (isReader || systemLabels.includes(volumes.map(({ label }) => label).join())) return [];
  const contents = new Set(volumes.map(({ content }) => content ?? "").filter((content) => diskContent.test(content)));
  return [
    ...(hasRemovableMedium ? [] : ["its medium is not removable"]),
    ...(diskModel.test(model) ? ["it has the model name of a disk"] : []),
    ...(drive.sizeBytes > usualBytesMax ? [`it has ${gigabytes(drive.sizeBytes)}`] : []),
    ...(contents.size > 0 ? [`it contains ${[...contents].join(" and ")}`] : []),
  ];
}

/** A desktop mounts every inserted card, so such mounts do not count. Any other mount was made on purpose. */
function useOf(drive: Drive): string | null {
  const { mountPoints, volumes } = drive;
  const isAutomounted = mountPoints.every((place) => /^(\/run)?\/media\//.test(place));
  if (mountPoints.length > 0 && (!isAutomounted || signsOfDisk(drive).length > 0)) {
    return `it is mounted at ${printable(mountPoints.join(", "))}. Unmount it (${commandText(["umount", ...mountPoints])})`;
  }
  const open = volumes.find(({ kind }) => kind !== "disk" && kind !== "part");
  return open === undefined ? null : `it holds the open volume ${printable(open.path)} (${open.kind}). Close that`;
}
