import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { takenByBrltty } from "./brltty.ts";

/**
 * The files that Linux shows for one USB device and one process.
 *
 * Sources: brltty 6.5 lists its devices in org.a11y.brltty.metainfo.xml, and replaces their driver in `usbClaimInterface` of
 * Programs/usb_linux.c. The IDs' format and the name `usbfs` are from Linux 6.1, drivers/usb/core/{sysfs,devio}.c.
 */
function machineWith(ids: string, driver: string | null, program: string): string {
  const root = temporaryFolder();
  const device = join(root, "sys/bus/usb/devices/1-2");
  for (const folder of [device, `${device}:1.0`, join(root, "proc/812")]) mkdirSync(folder, { recursive: true });
  writeFileSync(join(device, "idVendor"), `${ids.slice(0, 4)}\n`);
  writeFileSync(join(device, "idProduct"), `${ids.slice(5)}\n`);
  if (driver !== null) symlinkSync(`../../../bus/usb/drivers/${driver}`, join(`${device}:1.0`, "driver"));
  writeFileSync(join(root, "proc/812/comm"), `${program}\n`);
  return root;
}

test.each(["usbfs", null])("given brltty and an adapter with the driver %s, then it is found", async (driver) => {
  expect(await takenByBrltty(machineWith("1a86:7523", driver, "brltty"))).toEqual(["the CH340 at USB port 1-2"]);
});

test.each([
  ["an adapter that has its port", "1a86:7523", "ch341", "brltty"],
  ["an adapter that another program holds", "0403:6001", "usbfs", "openocd"],
  ["a braille display", "1c71:c005", "usbfs", "brltty"],
])("given %s, then nothing is found", async (_title, ids, driver, program) => {
  expect(await takenByBrltty(machineWith(ids, driver, program))).toEqual([]);
});
