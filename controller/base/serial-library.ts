/** Loads the package `serialport` on first use. It is optional, because its native code does not exist for every machine. */

import { messageOf } from "../../device/errors.ts";

/** The class of serial ports. @throws an error that says how to install the package, if it cannot be loaded */
export async function loadSerialPort(): Promise<typeof import("serialport").SerialPort> {
  try {
    return (await import("serialport")).SerialPort;
  } catch (error) {
    const [cause] = messageOf(error).split("\n");
    throw new Error(
      `Serial ports need the package serialport, which cannot be loaded (${cause}). Install Adrift again with ` +
        '"--include=optional". On some machines, npm needs a C++ compiler for it.',
    );
  }
}
