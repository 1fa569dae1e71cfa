/** A Debian system in a container, with the programs and settings of Raspberry Pi OS Lite. `system/guest.sh` does the work. */

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { type Ended, endOf } from "../../controller/base/command.fixture.ts";
import { bootStartBytes } from "../../controller/bench/setup/cards/stock-card.fixture.ts";

/** The folder of the scripts that build and run guests. */
export const guestScripts: string = join(import.meta.dirname, "system");

const pollMs = 500;
const bootMsMax = 180_000;

/** One machine behind the router. */
export class Guest {
  /** Its root file system, as a folder of this computer. */
  readonly root: string;
  readonly #script: readonly string[];
  #running: Promise<Ended> | null = null;

  /** @param folder belongs to a running router */
  constructor(folder: string, name: string) {
    this.root = join(folder, name);
    this.#script = [join(guestScripts, "guest.sh"), folder, name];
  }

  /** Gives it a new system, with the boot partition of a card's image. */
  async install(image: string): Promise<void> {
    await this.#do("install", `${image}@@${bootStartBytes}`);
  }

  /** Resolves as soon as systemd runs. @param options for systemd-nspawn */
  async switchOn(...options: readonly string[]): Promise<void> {
    this.#running = endOf(this.#start("boot", ...options));
    const deadline = AbortSignal.timeout(bootMsMax);
    while ((await endOf(this.spawn("test", "-S", "/run/dbus/system_bus_socket"))).status !== 0) {
      const ended = await Promise.race([this.#running, setTimeout(pollMs, null)]);
      if (ended !== null || deadline.aborted)
        throw new Error(`${this.root} does not boot: ${ended?.err ?? ""}${this.console()}`);
    }
  }

  /** Kills all its processes. Unlike a real power cut, this loses no cached writes. */
  async cutPower(): Promise<void> {
    await this.#do("cut-power");
    await this.#running;
  }

  /** While its cable is down, its interface has no carrier. */
  async setCable(state: "up" | "down"): Promise<void> {
    await this.#do("cable", state);
  }

  /** Makes the router answer its next DHCP request with this address. */
  async reserve(address: string): Promise<void> {
    await this.#do("reserve", address);
  }

  /** Its IPv4 address; `null` without a lease. */
  async address(): Promise<string | null> {
    return /inet ([\d.]+)/.exec(await this.sh("ip -4 address show eth0"))?.[1] ?? null;
  }

  /** Runs a script as root, and returns its output. @throws if it fails */
  sh(script: string): Promise<string> {
    return this.#do("run", "sh", "-ec", script);
  }

  /** Starts a command as root. */
  spawn(...command: readonly string[]): ChildProcessWithoutNullStreams {
    return this.#start("run", ...command);
  }

  /** All that its console has shown. */
  console(): string {
    return readFileSync(`${this.root}.log`, "utf8");
  }

  async #do(...args: readonly string[]): Promise<string> {
    const { status, out, err } = await endOf(this.#start(...args));
    if (status !== 0) throw new Error(`${this.root}: ${args.join(" ")} failed:\n${out}${err}`);
    return out;
  }

  #start(...args: readonly string[]): ChildProcessWithoutNullStreams {
    return spawn("bash", [...this.#script, ...args]);
  }
}
