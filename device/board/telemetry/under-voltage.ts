/** Watches the supply of a Raspberry Pi. Its kernel asks the firmware every 2 s, and sets an alarm if the voltage was too low meanwhile. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const root = "/sys/class/hwmon";
/** Shorter than the alarm lasts, so that none is missed. */
const everyMs = 1_000;

/** Calls `onAlarm` each second while the alarm is set. Returns a function that ends the watch. */
export function watchUnderVoltage(onAlarm: () => void): () => void {
  let sensor: string | undefined;
  // The kernel has these files in memory. Its driver may be loaded after the board has started.
  const read = (folder: string, file: string): string => readFileSync(join(root, folder, file), "latin1").trim();
  const isSet = (): boolean => {
    try {
      sensor ??= readdirSync(root).find((folder) => read(folder, "name") === "rpi_volt");
      return sensor !== undefined && read(sensor, "in0_lcrit_alarm") === "1";
    } catch {
      return false;
    }
  };
  const timer = setInterval(() => isSet() && onAlarm(), everyMs).unref();
  return () => clearInterval(timer);
}
