/** Writes the relay firmware to a microcontroller with avrdude. */

import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import * as z from "zod";
import { installCommands } from "../../../base/packages.ts";
import { UserError } from "../../../base/shell.ts";
import { CutterFailure } from "../cutter.ts";

const folder = new URL("../../../../hardware/firmware/", import.meta.url);

const manifest = z.object({ name: z.string(), version: z.string(), file: z.string(), sha256: z.string() });

/** Writing takes about two seconds. avrdude gives up on a silent board after ten tries. */
const writeMsMax = 60_000;

/** The firmware that comes with Adrift. */
export type Firmware = z.output<typeof manifest> & { readonly path: string };

/** @throws {Error} if the firmware does not match its manifest: this installation is damaged */
export function readFirmware(): Firmware {
  const described = manifest.parse(JSON.parse(readFileSync(new URL("relay.json", folder), "utf8")));
  const file = new URL(described.file, folder);
  const sha256 = createHash("sha256").update(readFileSync(file)).digest("hex");
  if (sha256 !== described.sha256) {
    throw new Error(`${fileURLToPath(file)} does not match the checksum in relay.json: reinstall Adrift.`);
  }
  return { ...described, path: fileURLToPath(file) };
}

/** The command that writes the firmware. */
export function avrdudeCommand({ path }: Firmware, port: string): readonly string[] {
  return ["avrdude", "-c", "arduino", "-p", "m328p", "-P", port, "-b", "115200", "-D", "-U", `flash:w:${path}:i`];
}

/** @throws {UserError} if the serial port does not exist */
export function checkPort(port: string): void {
  if (existsSync(port)) return;
  throw new UserError(
    `There is no serial port ${port}. Plug the board in and see which port appears (ls /dev/serial/by-id /dev/ttyACM* /dev/ttyUSB*).`,
  );
}

/** @throws {CutterFailure} if avrdude is not installed, or fails */
export async function writeFirmware([program = "", ...args]: readonly string[], port: string): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    execFile(program, args, { timeout: writeMsMax }, (error, _out, err) => {
      if (error === null) resolve();
      else reject(new CutterFailure("syscall" in error ? notInstalled : whyNotWritten(err, port)));
    }).stdin?.end();
  });
}

const notInstalled = `avrdude is not installed. Install it with ${installCommands("avrdude")}.`;

function whyNotWritten(text: string, port: string): string {
  const last = text.trim().split("\n").slice(-8).join("\n");
  if (/not in sync|getsync|not responding|timeout/i.test(text)) {
    return (
      `No device at ${port} answers like the boot loader of an Arduino Uno R3. An R4 cannot run this firmware. Is it the right port, and an ATmega328P with ` +
      `Optiboot? (Old Nanos have another boot loader; write Optiboot to them first.) avrdude reports: ${last}`
    );
  }
  if (/permission denied/i.test(text)) {
    return `You have no permission to use ${port}: join the group that owns it, usually dialout. avrdude reports: ${last}`;
  }
  if (/busy|resource temporarily/i.test(text)) {
    return `Another program uses ${port}, such as a run whose bench has these relays: end it first. avrdude reports: ${last}`;
  }
  return `avrdude could not write the firmware: ${last}`;
}
