import { describe, expect, test } from "vitest";
import { parseMountPoints, parseMounts } from "./mounts.ts";
import { judgePlace } from "./unfit-storage.ts";

/** The lines have the format of proc_pid_mountinfo(5). */
const card = "20 1 179:2 / / ro,noatime shared:1 - ext4 /dev/mmcblk0p2 rw";
const ssd = "21 20 8:1 / /mnt/ssd ro,noatime shared:2 master:3 - ext4 /dev/sda1 rw";
const onCard = (root: string): string => `30 20 179:2 ${root} /var/lib/adrift rw - ext4 /dev/mmcblk0p2 rw`;
const onSsd = "30 20 8:1 /adrift /var/lib/adrift rw - ext4 /dev/sda1 rw";

const rootEntry = "PARTUUID=1-02 / ext4 defaults,noatime 0 1";
const ssdEntry = "LABEL=ssd\t/mnt/ssd/  ext4 nofail 0 2";
const bindEntry = "/mnt/ssd/adrift /var/lib/adrift none bind,nofail 0 0";
const flashedEntry = "/var/lib/adrift /var/lib/adrift none bind,nodev,nosuid,noexec,noatime,nofail 0 0";

/** Judges the data directory, which is on the last mount. */
function judge(lines: readonly string[], entries: readonly string[]) {
  const mounts = parseMounts(`${[card, ...lines].join("\n")}\n`);
  const mount = mounts.at(-1);
  if (mount === undefined) throw new Error("There is no mount.");
  const points = parseMountPoints([rootEntry, ...entries].join("\n"));
  return judgePlace({ folder: "/var/lib/adrift", path: "/var/lib/adrift", mount }, mounts, points);
}

describe("the data directory in the sandbox of a board", () => {
  test.each([
    ["on the card", [], []],
    ["on a flashed card", [onCard("/var/lib/adrift")], [flashedEntry]],
    ["on the card, while another disk is absent", [onCard("/var/lib/adrift")], [ssdEntry, "/swap none swap sw 0 0"]],
    ["beside an absent disk", [onCard("/mnt/ssd2")], [ssdEntry]],
    ["whose mount is commented out", [onCard("/var/lib/adrift")], [`#${bindEntry}`]],
    ["bound to another folder of the card", [onCard("/srv/data")], ["/srv/data /var/lib/adrift none bind 0 0"]],
    ["linked to an SSD", [ssd, onSsd], [ssdEntry]],
    ["bound to an SSD", [ssd, onSsd], [ssdEntry, bindEntry]],
    ["on an SSD whose own mount the sandbox hides", [onSsd], ["LABEL=ssd /home/pi/ssd ext4 nofail 0 2"]],
  ])("is fit %s", (_, mounts, entries) => {
    expect(judge(mounts, entries)).toBeNull();
  });

  test.each([
    ["overlay overlayroot rw,lowerdir=/media/root-ro,upperdir=/media/root-rw/overlay", "on an overlay"],
    ["tmpfs log2ram rw", "in memory (tmpfs)"],
    ["ramfs none rw", "in memory (ramfs)"],
    ["ext4 /dev/zram1 rw", "in memory (/dev/zram1)"],
    ["ext2 /dev/ram0 rw", "in memory (/dev/ram0)"],
  ])("forgets on %s", (fileSystem, words) => {
    const unfit = judge([`30 20 0:40 / /var/lib/adrift rw - ${fileSystem}`], []);
    expect(unfit).toEqual({ kind: "forgets", reason: expect.stringContaining(words) });
  });

  test.each([
    ["/var/lib/adrift", [flashedEntry, "LABEL=ssd /var/lib/adrift ext4 nofail 0 2"], "/var/lib/adrift"],
    ["/mnt/ssd", [ssdEntry], "/mnt/ssd"],
    ["/mnt/ssd/adrift", [ssdEntry, bindEntry], "/mnt/ssd"],
    ["/media/my\\040ssd/adrift", ["LABEL=ssd /media/my\\040ssd ext4 nofail 0 2"], "/media/my ssd"],
  ])("lacks its disk if it is the card's folder %s", (root, entries, point) => {
    const unfit = judge([onCard(root)], entries);
    expect(unfit).toEqual({ kind: "absent", reason: expect.stringContaining(`: ${point} is in`) });
  });
});
