/** Runs the built command as a process. Only for system tests, because importing this module builds the package. */

import { type ChildProcessWithoutNullStreams, type SpawnSyncReturns, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { builtCommand, type Ended } from "./command.fixture.ts";

const command = await builtCommand();

/** `env` is added to the environment of this process. `timeout` is in milliseconds. */
type Options = { readonly cwd?: string; readonly env?: NodeJS.ProcessEnv; readonly timeout?: number };

/** A command that has been started. The caller must end it, or await its end. */
export type StartedAdrift = {
  readonly child: ChildProcessWithoutNullStreams;
  readonly ended: Promise<Ended>;
  /** Standard output and error so far, in the order of their arrival. */
  output(): string;
};

/** Starts `adrift` with these arguments. */
export function startAdrift(args: readonly string[], options: Options = {}): StartedAdrift {
  const child = spawn(process.execPath, [command, ...args], withEnvironment(options));
  const printed = { stdout: "", stderr: "", both: "" };
  for (const stream of ["stdout", "stderr"] as const) {
    child[stream].setEncoding("utf8").on("data", (text: string) => {
      printed[stream] += text;
      printed.both += text;
    });
  }
  const ended = once(child, "close").then(() => ({ status: child.exitCode, out: printed.stdout, err: printed.stderr }));
  return { child, ended, output: () => printed.both };
}

/** Runs `adrift` to its end. This process is blocked meanwhile, so the command cannot use a server in it. */
export function runAdriftSync(args: readonly string[], options: Options = {}): SpawnSyncReturns<string> {
  return spawnSync(process.execPath, [command, ...args], {
    ...withEnvironment(options),
    encoding: "utf8",
  });
}

function withEnvironment(options: Options): Options {
  return { ...options, env: { ...process.env, ...options.env } };
}
