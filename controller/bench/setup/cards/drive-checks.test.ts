import { describe, expect, it } from "vitest";
import { refusalOf, signsOfDisk } from "./drive-checks.ts";
import type { Drive, Volume } from "./drives.ts";

const card: Drive = {
  path: "/dev/sdb",
  kind: "disk",
  sizeBytes: 32e9,
  model: "Generic STORAGE DEVICE",
  transport: "usb",
  isRemovable: true,
  isReadOnly: false,
  hasRemovableMedium: true,
  volumes: [],
  mountPoints: [],
};

function volume(content: string, label: string | null = null, kind = "part"): Volume {
  return { path: "/dev/sdb1", kind, sizeBytes: 1e9, content, label };
}

describe("a drive", () => {
  it("may be written if it is a card in a reader", () => {
    expect(refusalOf(card, 3e9)).toBeNull();
    expect(refusalOf({ ...card, path: "/dev/mmcblk0", transport: "mmc", isRemovable: false }, 3e9)).toBeNull();
  });

  it.each([
    [{ isRemovable: false, transport: "nvme" }, /is not removable/],
    [{ mountPoints: ["/", "/boot/firmware"] }, /from which this machine runs/],
    [{ mountPoints: ["[SWAP]"] }, /from which this machine runs/],
    [{ mountPoints: ["/home"] }, /mounted at \/home/],
    [{ volumes: [volume("ext4", null, "crypt")] }, /open volume/],
    [
      { hasRemovableMedium: false, mountPoints: ["/media/ada/bootfs"] },
      /mounted at \/media\/ada\/bootfs\. Unmount it \(umount/,
    ],
    [{ sizeBytes: 513.1e9 }, /too large for a card/],
    [{ sizeBytes: 2e9 }, /has 2\.0 GB, but the image needs 3\.0 GB/],
    [{ sizeBytes: 0 }, /no card is in the reader/],
    [{ isReadOnly: true }, /read-only: push the small switch/],
    [{ kind: "part", path: "/dev/sdb1" }, /not a whole drive \(part\)/],
  ] satisfies [Partial<Drive>, RegExp][])("is refused if %o", (change, message) => {
    expect(refusalOf({ ...card, ...change }, 3e9)).toMatch(message);
  });

  it.each([
    [{ sizeBytes: 512e9, volumes: [volume("crypto_LUKS")] }, []],
    [{ transport: "mmc", model: "unnamed", hasRemovableMedium: false }, []],
    [{ model: "unnamed", volumes: [volume("exfat")] }, []],
    [{ model: "SSD", hasRemovableMedium: false, volumes: [volume("vfat", "bootfs"), volume("ext4", "rootfs")] }, []],
    [{ hasRemovableMedium: false }, ["its medium is not removable"]],
    [{ model: "Portable_SSD", sizeBytes: 500e9 }, ["it has the model name of a disk", "it has 500.0 GB"]],
    [{ model: "Stick", volumes: [volume("LVM2_member"), volume("ntfs")] }, ["it contains LVM2_member and ntfs"]],
  ] satisfies [Partial<Drive>, string[]][])("with %j has these signs of a disk: %j", (change, signs) => {
    expect(signsOfDisk({ ...card, ...change })).toEqual(signs);
  });
});
