/** Finds the panel's serial port, if neither the command nor the bench names it. */

import { join } from "node:path";
import type { Bench } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import { namesIn, orElse, realPath } from "../../base/file-system.ts";
import { listed } from "../../base/words.ts";

/** The names of USB serial ports on Linux and macOS. */
const usbPort = /^(?:ttyACM|ttyUSB|cu\.usb|cu\.wchusb)/;

/**
 * The only USB serial port that the bench does not use otherwise. Opening the port of relays would reset them.
 *
 * @throws {BenchFailure} if there is none, or several
 */
export function findPanelPort({ cutters, boards }: Bench, devices = "/dev"): string {
  const ofCutters = cutters.flatMap((cutter) => ("serialPort" in cutter ? [cutter.serialPort] : []));
  const taken = [...ofCutters, ...boards.flatMap(({ console }) => console ?? [])].map(realPath);
  const free = orElse(() => namesIn(devices), [])
    .filter((name) => usbPort.test(name))
    .map((name) => join(devices, name))
    .filter((path) => !taken.includes(realPath(path)));
  const [only] = free;
  if (only !== undefined && free.length === 1) return only;
  const advice = 'name its port as the argument, or as "serialPort" under "panel" in the bench\'s file';
  throw new BenchFailure(
    only === undefined
      ? `No Arduino is plugged in. Plug it in, or ${advice}.`
      : `The panel may be at ${listed(free)}. Unplug the others, or ${advice}.`,
  );
}
