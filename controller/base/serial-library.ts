/** Loads the package `serialport` on first use. It is optional, because its native code does not exist for every machine. */

import { messageOf } from "../../device/errors.ts";

/**
 * The package resolves its promises from native callbacks, after which Node 26.4 and later run no promise reactions. So received
 * bytes wait for the next timer or other event, and an idle timer keeps that wait short.
 * See https://github.com/serialport/node-serialport/issues/3148.
 */
const nudgeEveryMs = 2;
let isNudging = false;

/** The class of serial ports. @throws an error that says how to install the package, if it cannot be loaded */
export async function loadSerialPort(): Promise<typeof import("serialport").SerialPort> {
  try {
    const { SerialPort } = await import("serialport");
    if (!isNudging) setInterval(() => {}, nudgeEveryMs).unref();
    isNudging = true;
    return SerialPort;
  } catch (error) {
    const [cause] = messageOf(error).split("\n");
    throw new Error(
      `Serial ports need the package serialport, which cannot be loaded (${cause}). Install Adrift again with ` +
        '"--include=optional". On some machines, npm needs a C++ compiler for it.',
    );
  }
}
