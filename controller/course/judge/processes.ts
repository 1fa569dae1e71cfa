/** Starts processes that run learners' code. */

import { type ChildProcess, type StdioOptions, spawn } from "node:child_process";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { platform } from "../../../device/board/platform.ts";
import { bundle, ownModule } from "../../base/child/bundle.ts";
import { forkModule, parentEnvironment } from "../../base/child/child.ts";
import { confine, inside, type View } from "./confinement.ts";

const stdio: StdioOptions = ["ignore", "ignore", "ignore", "pipe", "ipc"];

/** Starts a process with a module of this folder. Its file descriptor 3 is a pipe to this process. */
export function startProcess(module: string, nodeOptions: readonly string[]): ChildProcess {
  // The child has a process group of its own, so that `killGroup` reaches what the learner's code starts.
  return forkModule(new URL(`./${module}.ts`, import.meta.url), {
    ...platform.ownGroup,
    execArgv: [...nodeOptions],
    // An editor's terminal may set NODE_OPTIONS to attach a debugger to every process.
    env: { NODE_OPTIONS: "" },
    stdio,
  });
}

/** Writes the judge as one file, so that it needs to read no other part of Adrift. */
export async function bundleJudge(file: string): Promise<void> {
  writeFileSync(file, await bundle({ entryPoints: [ownModule("./judge-process", import.meta.url)] }));
}

/** Starts a bundled judge that may read only its empty `folder`, and inherits no environment. With a view, it is also confined. */
export function startRestricted(
  bundled: string,
  folder: string,
  view: View | null,
  nodeOptions: readonly string[],
): ChildProcess {
  copyFileSync(bundled, join(folder, "judge.mjs"));
  copyFileSync(new URL("./watchdog.mjs", import.meta.url), join(folder, "watchdog.mjs"));
  copyFileSync(new URL("../../base/child/lifeline.mjs", import.meta.url), join(folder, "lifeline.mjs"));
  const isStable = process.allowedNodeEnvironmentFlags.has("--permission");
  const allowed = ["--allow-worker", `--allow-fs-read=${view === null ? folder : inside}`];
  const words = [...nodeOptions, isStable ? "--permission" : "--experimental-permission", ...allowed, "judge.mjs"];
  const { file, args, environment } =
    view === null
      ? { file: process.execPath, args: words, environment: parentEnvironment }
      : confine(["node", ...words], folder, view);
  return spawn(file, args, { ...platform.ownGroup, cwd: folder, env: environment, stdio });
}
