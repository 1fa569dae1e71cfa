/** For a process that stands between the bench and a program. */

import type { ChildProcess } from "node:child_process";
import { constants } from "node:os";

/** What a shell returns for a command that it cannot start. */
const notStartedStatus = 127;
const notStarted = "The program could not be started: ";

/** Lets this process end as its child does, which the bench then reports. */
export function endWith(child: ChildProcess): void {
  child.once("error", ({ message }) => {
    console.error(`${notStarted}${message}.`);
    process.exit(notStartedStatus);
  });
  child.once("exit", (status, signal) => {
    if (signal === null) process.exit(status);
    // SIGUSR1 would open Node's debugger.
    if (signal !== "SIGUSR1") process.kill(process.pid, signal);
    // Node survives some signals, such as SIGPIPE. A shell reports them with this status.
    process.exit(128 + constants.signals[signal]);
  });
}

/** Node's message, such as `spawn ./run ENOENT`, if a wrapper has ended because it could not start its child. Otherwise `null`. */
export function whyNotStarted(status: number | null, lastError = ""): string | null {
  return status === notStartedStatus && lastError.startsWith(notStarted)
    ? lastError.slice(notStarted.length, -1)
    : null;
}
