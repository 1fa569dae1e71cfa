/**
 * Sources of the facts:
 * - `throttled`: the bits are from Raspberry Pi's documentation of `vcgencmd get_throttled`, and its output from the report
 *   github.com/raspberrypi/firmware/issues/615. Its error is from raspberrypi/utils (commit a30e7c7), vcgencmd/vcgencmd.c.
 *   The bare number is from raspberrypi/linux (commit 005b552), `get_throttled_show` in drivers/firmware/raspberrypi.c.
 * - `alarm` and `kernel`: Linux 6.1, drivers/hwmon/raspberrypi-hwmon.c, and `blk_print_req_error` in block/blk-mq.c.
 * - `storage` and `storageRisk`: `cards/storage-check.system.test.ts` produces them from real mounts.
 * - `space` and `mounts`: `test/guests/fakes.system.test.ts` judges those of a real system.
 */

import { afterEach, expect, test, vi } from "vitest";
import { createTestAuthority } from "../../../../device/mqtt/certificates.fixture.ts";
import { expiryMsOf } from "../../../../device/mqtt/expiry.ts";
import { type SystemFacts, unreadableLog } from "./system-probe.ts";
import { judgeSystem } from "./systems.ts";

const space = (freeKibibytes: number) =>
  `Filesystem 1024-blocks Used Available\n/dev/root 7000000 10 ${freeKibibytes} 9% /`;
/** vcgencmd prints this on its standard output. */
const noFirmware = "Can't open device file: /dev/vcio_gencmd";
const well: SystemFacts = {
  model: "",
  versions: "Linux 6.12.47 aarch64\nv26.3.1",
  throttled: "throttled=0x0",
  alarm: "0",
  kernel: "",
  space: space(5_000_000),
  mounts: "/dev/root / ext4 rw,noatime,errors=remount-ro 0 0",
  storage: "",
  storageRisk: "",
  rejectedLink: "",
  wifi: "down",
  certificates: "",
  firstBoot: "",
  journal: "",
};

afterEach(() => vi.useRealTimers());

test.each<[Partial<SystemFacts>, string, string]>([
  [{ versions: "Linux 6.12.47 aarch64\nv20.19.2" }, "warning", "it has Node v20.19.2"],
  [{}, "ok", "supply and card"],
  [{ throttled: noFirmware }, "ok", "supply and card"],
  [{ alarm: "" }, "ok", "supply and card"],
  [{ space: "" }, "unchecked", "card"],
  [{ mounts: "" }, "unchecked", "card"],
  [{ kernel: unreadableLog }, "unchecked", "card"],
  [{ throttled: "throttled=0x50005" }, "wrong", "under-voltage now"],
  [{ throttled: "", alarm: "1" }, "wrong", "under-voltage now"],
  [{ throttled: `${noFirmware}\n50005` }, "wrong", "under-voltage now"],
  [{ throttled: "50000" }, "warning", "under-voltage since"],
  [{ kernel: "hwmon hwmon1: Undervoltage detected!" }, "warning", "under-voltage since"],
  [{ throttled: "throttled=0xe0008" }, "warning", "throttled now"],
  [{ throttled: "throttled=0x60000" }, "warning", "throttled since"],
  [{ mounts: "/dev/root / ext4 ro,noatime 0 0" }, "wrong", "read-only"],
  [{ mounts: "/dev/root / ext4 rw,emergency_ro 0 0" }, "wrong", "read-only"],
  [{ mounts: "/dev/root / ext4 ro 0 0\n/dev/sda1 /var/lib/adrift ext4 rw 0 0" }, "ok", "card"],
  [{ kernel: "I/O error, dev mmcblk0, sector 8" }, "warning", "errors of the card"],
  [{ space: space(0) }, "wrong", "is full"],
  [{ space: space(100_000) }, "warning", "nearly full"],
  [{ storage: "It is on an overlay.\nSwitch it off.", storageRisk: "Another.\nMind it." }, "wrong", "overlay"],
  [{ storageRisk: "It is not in fstab.\nAdd it." }, "warning", "fstab"],
  [{ rejectedLink: "238" }, "wrong", "is a link"],
  [{ wifi: "up" }, "warning", "Wi-Fi"],
  [{ certificates: "-----BEGIN CERTIFICATE-----\ntorn" }, "wrong", "damaged"],
  [{ firstBoot: "Node does not run here." }, "wrong", "first boot"],
])("given a board with %j, then the finding is %s: %s", (facts, condition, words) => {
  expect(judgeSystem("pi-1", { ...well, ...facts })).toMatchObject([
    { condition, what: expect.stringContaining(words) },
  ]);
});

test.each(["", noFirmware])(
  "given no alarm and the firmware's answer %j, then the supply is unchecked",
  (throttled) => {
    expect(judgeSystem("pi-1", { ...well, throttled, alarm: "" })).toMatchObject([
      { condition: "ok", what: "card is in order" },
      { condition: "unchecked", what: expect.stringContaining("supply") },
    ]);
  },
);

test.each([
  [31, "ok"],
  [2, "warning"],
  [-1, "wrong"],
])("given certificates on the card that expire in %d days, then the finding is %s", (days, condition) => {
  const { authority, certificate } = createTestAuthority().keysFor("pi-1");
  vi.setSystemTime(expiryMsOf(authority, certificate) - days * 86_400_000);
  expect(judgeSystem("pi-1", { ...well, certificates: `${authority}\n${certificate}` })).toMatchObject([{ condition }]);
});
