/** A machine in namespaces of its own, with its own users, files and processes. It cannot set this computer's clock. */

import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const checkout = fileURLToPath(new URL("../..", import.meta.url));
export const systemScripts = fileURLToPath(new URL("system", import.meta.url));

const environment = { PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", LANG: "C.UTF-8" };

export class Machine {
  readonly #first: ChildProcessWithoutNullStreams;

  /** @param folder is shared with this computer, as is the checkout */
  static async create(folder: string): Promise<Machine> {
    const script = ["bash", join(systemScripts, "machine.sh"), mkdtempSync(join(folder, "machine-")), checkout, folder];
    const first = spawn("unshare", ["--mount", "--net", "--uts", "--pid", "--fork", "--kill-child", ...script]);
    const [said] = await Promise.race([once(first.stdout, "data"), once(first.stderr, "data")]);
    if (String(said) !== "ready\n") throw new Error(`The machine does not start: ${said}`);
    return new Machine(first);
  }

  private constructor(first: ChildProcessWithoutNullStreams) {
    this.#first = first;
  }

  /** A process in its namespaces. */
  get pid(): number {
    return this.#first.pid ?? Number.NaN;
  }

  /** Runs a script as root, and returns its output. */
  sh(script: string): string {
    return execFileSync("nsenter", this.#entering(["sh", "-ec", script]), { encoding: "utf8", env: environment });
  }

  spawn(command: readonly string[]): ChildProcessWithoutNullStreams {
    return spawn("nsenter", this.#entering(command), { env: environment });
  }

  async cutPower(): Promise<void> {
    this.#first.stdin.write("\n");
    await once(this.#first.stdout, "data");
  }

  async remove(): Promise<void> {
    this.#first.stdin.end();
    await once(this.#first, "close");
  }

  #entering(command: readonly string[]): readonly string[] {
    const namespaces = ["--mount", "--net", "--uts", `--pid=/proc/${this.pid}/ns/pid_for_children`];
    return ["--target", `${this.pid}`, ...namespaces, "setpriv", "--bounding-set=-sys_time,-sys_boot", ...command];
  }
}
