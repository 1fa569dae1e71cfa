/** Finds USB serial adapters that brltty has taken: it takes their chips for braille displays, and their ports disappear. */

import { readdir, readFile, readlink } from "node:fs/promises";
import { basename, join } from "node:path";

/** The chips that braille displays share with serial adapters, by vendor and product. */
const chips: ReadonlyMap<string, string> = new Map([
  ["1a86:7523", "CH340"],
  ["0403:6001", "FT232"],
  ["10c4:ea60", "CP210x"],
]);

/** What to do about it. */
export const brlttyAdvice =
  'Unless you use a braille display, run "sudo apt remove brltty" (Fedora: "sudo dnf remove brltty"), and plug the adapter in again.';

/** Names the adapters that brltty has taken, as in `the CH340 at USB port 1-2`. There are none on systems other than Linux. */
export async function takenByBrltty(root = "/"): Promise<readonly string[]> {
  const usb = join(root, "sys/bus/usb/devices");
  const found = await Promise.all((await namesIn(usb)).map((place) => adapterWithoutPort(usb, place)));
  const adapters = found.filter((adapter) => adapter !== null);
  return adapters.length > 0 && (await isRunning("brltty", join(root, "proc"))) ? adapters : [];
}

async function adapterWithoutPort(usb: string, place: string): Promise<string | null> {
  const ids = await Promise.all(["idVendor", "idProduct"].map((file) => textOf(join(usb, place, file))));
  const chip = chips.get(ids.join(":"));
  if (chip === undefined) return null;
  // A program that holds the interface appears as the driver usbfs. Between its attempts the interface has no driver.
  const driver = await readlink(join(usb, `${place}:1.0`, "driver")).catch(() => "usbfs");
  return basename(driver) === "usbfs" ? `the ${chip} at USB port ${place}` : null;
}

async function isRunning(program: string, processes: string): Promise<boolean> {
  for (const name of await namesIn(processes)) {
    if (/^\d+$/.test(name) && (await textOf(join(processes, name, "comm"))) === program) return true;
  }
  return false;
}

function namesIn(folder: string): Promise<readonly string[]> {
  return readdir(folder).catch(() => []);
}

async function textOf(file: string): Promise<string> {
  return (await readFile(file, "latin1").catch(() => "")).trim();
}
