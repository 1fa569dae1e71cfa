/** `adrift flash relay`: writes the relay firmware to a microcontroller with avrdude, and reads its identity back. */

import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import * as z from "zod";
import { readAnswer } from "../../base/answer.ts";
import { commandText } from "../../base/command-text.ts";
import { installCommands } from "../../base/packages.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { CutterFailure, type CutterIdentity } from "../../bench/cutters/cutter.ts";

/** The JSON document. `identity` is `null` if nothing was written. */
type Report = {
  readonly port: string;
  readonly firmware: { readonly version: Firmware["version"]; readonly sha256: string };
  readonly command: readonly string[];
  readonly isWritten: boolean;
  readonly identity: CutterIdentity | null;
};

/** The options of `adrift flash relay`. */
export type FlashRelayOptions = {
  /** The microcontroller's serial port, such as `/dev/ttyACM0`. */
  readonly port: string;
  readonly dryRun?: true;
  /** Do not ask for confirmation. */
  readonly yes?: true;
  readonly json?: true;
};

const folder = new URL("../../../hardware/firmware/", import.meta.url);
const manifest = z.object({ name: z.string(), version: z.string(), file: z.string(), sha256: z.string() });
/** Writing takes about two seconds. avrdude gives up on a silent board after ten tries. */
const writeMsMax = 60_000;

type Firmware = z.output<typeof manifest> & { readonly path: string };

/**
 * Prints what it will do, asks for confirmation, writes, and prints the firmware's identity.
 *
 * @throws {UserError} if the port does not exist, or `--json` is given without `--yes`
 * @throws {CutterFailure} if avrdude is missing or fails, or if the firmware does not answer afterwards
 */
export async function flashRelay(shell: Shell, options: FlashRelayOptions): Promise<ExitStatus> {
  const firmware = readFirmware();
  const command = commandFor(firmware, options.port);
  const report = { port: options.port, firmware: { version: firmware.version, sha256: firmware.sha256 }, command };
  shell.err.write(
    `Writes ${firmware.name} ${firmware.version} to the ATmega328P (Arduino Uno R3 or compatible) at ${options.port}. This overwrites its ` +
      `current program.\n  ${commandText(command)}\n`,
  );
  if (options.dryRun === true) {
    return print(shell, options, { ...report, isWritten: false, identity: null }, "Nothing was written.\n");
  }
  checkPort(options.port);
  if (options.yes !== true && !(await isConfirmed(shell, options))) {
    shell.err.write("Nothing was written.\n");
    return exitStatus.failed;
  }
  await write(command, options.port);
  const identity = await (await import("../../bench/cutters/relay/relay.ts")).identifyRelayFirmware(options.port);
  const text = [`Identity: ${identity.device}.`, ...identity.remarks].join("\n");
  return print(shell, options, { ...report, isWritten: true, identity }, `${text}\n`);
}

function print(shell: Shell, { json }: FlashRelayOptions, report: Report, text: string): ExitStatus {
  shell.out.write(json === true ? `${JSON.stringify(report, null, 2)}\n` : text);
  return exitStatus.done;
}

/** @throws {Error} if the firmware does not match its manifest: this installation is damaged */
function readFirmware(): Firmware {
  const described = manifest.parse(JSON.parse(readFileSync(new URL("relay.json", folder), "utf8")));
  const file = new URL(described.file, folder);
  const sha256 = createHash("sha256").update(readFileSync(file)).digest("hex");
  if (sha256 !== described.sha256) {
    throw new Error(`${fileURLToPath(file)} does not match the checksum in relay.json: reinstall Adrift.`);
  }
  return { ...described, path: fileURLToPath(file) };
}

function commandFor({ path }: Firmware, port: string): readonly string[] {
  return ["avrdude", "-c", "arduino", "-p", "m328p", "-P", port, "-b", "115200", "-D", "-U", `flash:w:${path}:i`];
}

function checkPort(port: string): void {
  if (existsSync(port)) return;
  throw new UserError(
    `There is no serial port ${port}. Plug the board in and see which port appears (ls /dev/serial/by-id /dev/ttyACM* /dev/ttyUSB*).`,
  );
}

async function isConfirmed(shell: Shell, { json }: FlashRelayOptions): Promise<boolean> {
  if (json === true) throw new UserError("--json cannot ask for confirmation: add --yes to write, or --dry-run.");
  shell.err.write("Write it? [y/N] ");
  const answer = await readAnswer(shell.input);
  return /^y(es)?$/i.test(answer);
}

/** @throws {CutterFailure} if avrdude is not installed, or fails */
async function write([program = "", ...args]: readonly string[], port: string): Promise<void> {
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
