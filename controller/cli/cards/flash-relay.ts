/** `adrift flash relay`: writes the relay firmware to a microcontroller with avrdude, and reads its identity back. */

import { readAnswer } from "../../base/answer.ts";
import { commandText } from "../../base/command-text.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import type { CutterIdentity } from "../../bench/cutters/cutter.ts";
import {
  avrdudeCommand,
  checkPort,
  type Firmware,
  readFirmware,
  writeFirmware,
} from "../../bench/cutters/relay/firmware.ts";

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

/**
 * Prints what it will do, asks for confirmation, writes, and prints the firmware's identity.
 *
 * @throws {UserError} if the port does not exist, or `--json` is given without `--yes`
 * @throws {CutterFailure} if avrdude is missing or fails, or if the firmware does not answer afterwards
 */
export async function flashRelay(shell: Shell, options: FlashRelayOptions): Promise<ExitStatus> {
  const firmware = readFirmware();
  const command = avrdudeCommand(firmware, options.port);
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
  await writeFirmware(command, options.port);
  const identity = await (await import("../../bench/cutters/relay/relay.ts")).identifyRelayFirmware(options.port);
  const text = [`Identity: ${identity.device}.`, ...identity.remarks].join("\n");
  return print(shell, options, { ...report, isWritten: true, identity }, `${text}\n`);
}

function print(shell: Shell, { json }: FlashRelayOptions, report: Report, text: string): ExitStatus {
  shell.out.write(json === true ? `${JSON.stringify(report, null, 2)}\n` : text);
  return exitStatus.done;
}

async function isConfirmed(shell: Shell, { json }: FlashRelayOptions): Promise<boolean> {
  if (json === true) throw new UserError("--json cannot ask for confirmation: add --yes to write, or --dry-run.");
  shell.err.write("Write it? [y/N] ");
  const answer = await readAnswer(shell.input);
  return /^y(es)?$/i.test(answer);
}
