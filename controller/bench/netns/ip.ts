/** Runs commands in network namespaces, such as `ip` of iproute2. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { messageOf } from "../../../device/errors.ts";
import { BenchFailure } from "../../base/bench.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";

/** Normally a command takes milliseconds. */
const commandMsMax = 15_000;

/**
 * Runs commands of `ip` and of the shell. The cleanup process kills them if this process dies, so that they cannot create
 * anything after its cleanup.
 */
export class Commands {
  readonly #cleanup: CleanupProcess;

  constructor(cleanup: CleanupProcess) {
    this.#cleanup = cleanup;
  }

  /** Runs lines of `ip`, one after the other. @throws {BenchFailure} with the error of `ip` */
  async ip(lines: readonly string[]): Promise<void> {
    if (lines.length > 0) await this.run(["ip", "-batch", "-"], lines);
  }

  /** Runs lines of `ip` in a namespace. @throws {BenchFailure} */
  async ipIn(namespace: string, lines: readonly string[]): Promise<void> {
    if (lines.length > 0) await this.run(["ip", "-n", namespace, "-batch", "-"], lines);
  }

  /** Runs a shell script in a namespace, up to the first error. @throws {BenchFailure} */
  async shellIn(namespace: string, lines: readonly string[]): Promise<void> {
    await this.run(["ip", "netns", "exec", namespace, "sh", "-e"], lines);
  }

  /** Runs a command with these lines of input, and returns its output. @throws {BenchFailure} */
  async run(command: readonly string[], lines: readonly string[] = []): Promise<string> {
    const [program = "", ...args] = command;
    // Its own session, so that Ctrl-C reaches only the controller, which must still clean up.
    const child = spawn(program, args, { detached: true });
    this.#cleanup.watchChild(child);
    child.stdin.on("error", () => undefined).end(lines.map((line) => `${line}\n`).join(""));
    const timer = setTimeout(() => child.kill("SIGKILL"), commandMsMax);
    const [out, err, [status]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")])
      .catch((error: unknown) => {
        throw new BenchFailure(`"${program}" cannot be started: ${messageOf(error)}.`);
      })
      .finally(() => clearTimeout(timer));
    if (status === 0) return out;
    throw new BenchFailure(`"${command.join(" ")}" failed: ${err.trim() || `status ${status}`}`);
  }
}
