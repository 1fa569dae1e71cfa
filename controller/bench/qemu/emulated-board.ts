/** A board that QEMU emulates: its power, its carrier, and its root shell. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { BenchFailure } from "../../base/bench.ts";
import type { CommandResult } from "../cutters/cutter-context.ts";
import { quoted } from "../cutters/hosts/quoted.ts";
import { LogFile } from "../local/log-file.ts";
import { type ProcessSettings, SupervisedProcess } from "../local/supervised-process.ts";
import { realTime, waitUntil } from "../time.ts";
import { GuestShell } from "./guest-shell.ts";
import { type Model, machineFiles, qemuCommand } from "./models.ts";
import { executeQmp } from "./qmp.ts";

/** The settings of an emulated board. */
export type EmulatedBoardSettings = Pick<ProcessSettings, "cleanup" | "onChange"> & {
  readonly name: string;
  readonly model: Model;
  /** The folder of its `machineFiles`. */
  readonly folder: string;
  /** The ports of the brokers and gateways on it. */
  readonly ports: readonly number[];
};

/** Enough for several machines at once on a small computer. */
const bootMsMax = 1_200_000;
/** `systemctl start` waits for the program, which can take more than a minute on a busy computer. */
const commandMsMax = 300_000;
/** Input is lost until the shell has started, so the first command is repeated. */
const repeatAfterMs = 5_000;
/** Ends when the board's program is ready, or prints why it is not. */
const awaitService =
  "export SYSTEMD_COLORS=0; systemctl start adrift-first-boot && systemctl start adrift || " +
  "{ journalctl -u adrift-first-boot -u adrift -n 8 -o cat --no-pager; false; }";

/** Runs one QEMU process. */
export class EmulatedBoard {
  readonly name: string;
  readonly shell: GuestShell;
  readonly #settings: EmulatedBoardSettings;
  readonly #log: LogFile;
  readonly #process: SupervisedProcess;
  /** Whether QEMU's sockets are known to be open. False from a power cut until the shell answers again. */
  #isReachable = false;
  /** The carrier that the network card should have. Kept over power cuts. */
  #hasCarrier = true;

  constructor(settings: EmulatedBoardSettings) {
    const { name, model, folder, ports, cleanup, onChange } = settings;
    this.name = name;
    this.#settings = settings;
    this.shell = new GuestShell(name, join(folder, machineFiles.shell));
    this.#log = new LogFile(join(folder, "qemu.log"));
    const command = qemuCommand(model, folder, ports);
    this.#process = new SupervisedProcess({ command, log: this.#log, cleanup, onChange });
  }

  /** Boots the machine. Resolves when the board's program is ready. @throws {BenchFailure} with the machine's last output */
  async powerOn(): Promise<void> {
    await this.#process.start();
    const isOver = async (): Promise<boolean> => {
      const result = await this.shell.run(this.#settings.model.prelude, repeatAfterMs).catch(() => null);
      this.#isReachable = result !== null;
      return this.#isReachable || this.#process.state !== "running";
    };
    await waitUntil(isOver, bootMsMax * 1_000, realTime);
    if (!this.#isReachable)
      throw new BenchFailure(`${this.name} did not boot. Its last output:\n${this.#lastOutput()}`);
    await this.#setLink();
    const { status, out } = await this.shell.run(awaitService, bootMsMax);
    if (status !== 0) throw new BenchFailure(`${this.name} has booted, but its program did not start:\n${out}`);
  }

  /** Kills QEMU. What the board has not flushed is lost. */
  powerOff(): Promise<void> {
    this.#isReachable = false;
    return this.#process.kill();
  }

  async setCarrier(hasCarrier: boolean): Promise<void> {
    if (hasCarrier === this.#hasCarrier) return;
    this.#hasCarrier = hasCarrier;
    if (!this.#isReachable) return;
    await this.#setLink().catch((error: unknown) => {
      // The power may have been cut meanwhile.
      if (this.#isReachable) throw error;
    });
  }

  /** Runs a command as root, as SSH does on a rack. @throws {BenchFailure} if the machine does not answer */
  async run(command: readonly string[]): Promise<CommandResult> {
    const { status, out } = await this.shell.run(quoted(command), commandMsMax);
    return { status, out, err: out };
  }

  /** Executes a command of QEMU's machine protocol. @throws {BenchFailure} */
  execute(command: string, args: Readonly<Record<string, unknown>>): Promise<unknown> {
    return executeQmp(join(this.#settings.folder, machineFiles.qmp), command, args);
  }

  #setLink(): Promise<unknown> {
    return this.execute("set_link", { name: "eth0", up: this.#hasCarrier });
  }

  /** QEMU's errors, or else the end of the console. */
  #lastOutput(): string {
    if (this.#log.lastErrors.length > 0) return this.#log.lastErrors.join("\n");
    const text = readFileSync(join(this.#settings.folder, machineFiles.console), { encoding: "utf8", flag: "a+" });
    return text.trimEnd().split(/\r?\n/).slice(-8).join("\n");
  }
}
