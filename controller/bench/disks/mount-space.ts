/** Mounts that only this process refers to. The kernel removes them, and their loop devices, however the process ends. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { text } from "node:stream/consumers";

/** Debian has the programs for networks and disks in folders that only root has in its PATH. */
export const systemEnvironment = { PATH: `${process.env["PATH"]}:/usr/sbin:/sbin` };

/** Runs a short command, and returns its output. @throws {Error} with the first line of its errors */
export function runSystemCommand([program = "", ...args]: readonly string[], lines: readonly string[] = []): string {
  const options = { input: lines.join("\n"), env: systemEnvironment, encoding: "utf8" } as const;
  const { status, stdout, stderr, error } = spawnSync(program, args, options);
  if (status !== 0) throw new Error(error?.message ?? stderr.trim().split("\n")[0]);
  return stdout;
}

/** Creates a namespace. Returns descriptors of these entries in `/proc` of its first process, which keep it alive. */
export function holdNamespace(kind: "net" | "mount", ...entries: readonly string[]): readonly number[] {
  const holder = Number(runSystemCommand(["unshare", `--${kind}`, "sh", "-c", "sleep 60 >/dev/null 2>&1 & echo $!"]));
  try {
    return entries.map((entry) => openSync(`/proc/${holder}/${entry}`, "r"));
  } finally {
    process.kill(holder);
  }
}

/** A mount namespace. Needs root. */
export class MountSpace {
  readonly #descriptors = holdNamespace("mount", "ns/mnt", "root");

  /** The beginning of a command that runs in it. */
  get prefix(): readonly string[] {
    return ["nsenter", `--mount=/proc/${process.pid}/fd/${this.#descriptors[0]}`];
  }

  /** The path by which root's processes outside reach an absolute path within, which must have no link. */
  outside(path: string): string {
    return `/proc/${process.pid}/fd/${this.#descriptors[1]}${path}`;
  }

  /** Runs a shell script in it. @throws {Error} if a command fails */
  runSync(script: string, ...args: readonly string[]): void {
    runSystemCommand([...this.prefix, "sh", "-ec", script, "sh", ...args]);
  }

  /** The same, without blocking. */
  async run(script: string, ...args: readonly string[]): Promise<void> {
    const words = [...this.prefix.slice(1), "sh", "-ec", script, "sh", ...args];
    const child = spawn("nsenter", words, { env: systemEnvironment, stdio: ["ignore", "ignore", "pipe"] });
    const [errors, [status]] = await Promise.all([text(child.stderr), once(child, "close")]);
    if (status !== 0) throw new Error(errors.trim().split("\n")[0]);
  }

  close(): void {
    for (const descriptor of this.#descriptors) closeSync(descriptor);
  }
}
