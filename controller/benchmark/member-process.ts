/** A process of a peer's cluster. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { openSync } from "node:fs";
import type { CleanupProcess } from "../base/child/cleanup-process.ts";

/** The command of a member, and the file for its output. */
export type MemberCommand = {
  readonly name: string;
  readonly program: string;
  readonly args: readonly string[];
  readonly logFile: string;
};

/** A member that can be killed and started again. It ends with this program. */
export class MemberProcess {
  readonly #command: MemberCommand;
  readonly #cleanup: CleanupProcess;
  #child: ChildProcess | null = null;

  constructor(command: MemberCommand, cleanup: CleanupProcess) {
    this.#command = command;
    this.#cleanup = cleanup;
  }

  get name(): string {
    return this.#command.name;
  }

  /** The process id; `null` unless the process runs. */
  get pid(): number | null {
    return this.#child?.pid ?? null;
  }

  start(): void {
    const { program, args, logFile } = this.#command;
    const log = openSync(logFile, "a");
    // Its own session, so that Ctrl-C reaches only this program, which then ends the members.
    const child = spawn(program, args, { stdio: ["ignore", log, log], detached: true });
    child.on("error", () => undefined);
    if (child.pid !== undefined) this.#cleanup.watch(child.pid);
    this.#child = child;
  }

  /** Resolves when the process has ended. @throws if it does not run */
  async kill(): Promise<void> {
    const child = this.#child;
    if (child?.pid === undefined) throw new Error(`${this.name} is not running.`);
    const gone = once(child, "exit");
    child.kill("SIGKILL");
    await gone;
    this.#cleanup.forget(child.pid);
    this.#child = null;
  }
}
