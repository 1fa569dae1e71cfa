/** Starts processes that run learners' code. */

import { type ChildProcess, fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import { platform } from "../../../device/board/platform.ts";

const entry = fileURLToPath(new URL("./process-entry.mjs", import.meta.url));

/** Starts a process with a module of this folder. Its file descriptor 3 is a pipe to this process. */
export function startProcess(module: string, nodeOptions: readonly string[]): ChildProcess {
  // The child has a process group of its own, so that `killGroup` reaches what the learner's code starts.
  return fork(entry, [module], {
    ...platform.ownGroup,
    execArgv: [...nodeOptions],
    // An editor's terminal may set NODE_OPTIONS to attach a debugger to every process.
    env: { ...process.env, NODE_OPTIONS: "" },
    stdio: ["ignore", "ignore", "ignore", "pipe", "ipc"],
  });
}
