/** A command that does not outlive this process, even if this process is killed. */

import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { spawn as spawnProgram } from "cross-spawn";

/** A command that was started. */
export type GuardedCommand = {
  readonly process: ChildProcess;
  /** Sends a signal to the command. SIGKILL also ends the processes below it; on Windows, every signal does. */
  signal(signal: NodeJS.Signals): void;
};

/**
 * Starts a command, and beside it a guard that reads from a pipe. The system closes the pipe when this process ends in
 * any way, and the guard then kills the command. The command stays in this process group, so that it keeps the terminal.
 */
export function spawnGuarded(program: string, args: readonly string[], options: SpawnOptions): GuardedCommand {
  const guard = spawn(process.execPath, ["-e", guardProgram], {
    stdio: ["pipe", "ignore", "ignore"],
    env: { ...process.env, NODE_OPTIONS: "" },
    // Ctrl-C and a closed terminal must not end the guard.
    detached: true,
    windowsHide: true,
  });
  // Without a guard, `signal` still reaches the command itself.
  guard.on("error", () => undefined);
  guard.stdin.on("error", () => undefined);
  guard.unref();
  // Unlike Node's `spawn`, it also runs `npx` and other batch files on Windows.
  const child = spawnProgram(program, args, options);
  guard.stdin.write(String(child.pid ?? ""));
  // Another process may get the command's id from now on.
  const dismiss = (): void => void guard.kill("SIGKILL");
  child.once("exit", dismiss).once("error", dismiss);
  return {
    process: child,
    signal(signal) {
      const isGuarded = guard.pid !== undefined && guard.exitCode === null && guard.signalCode === null;
      if (isGuarded && (signal === "SIGKILL" || process.platform === "win32")) guard.stdin.end();
      else child.kill(signal);
    },
  };
}

/**
 * The guard, as text, so that it starts without a loader and from any bundle. It leaves the command no time to clean up,
 * since the session may be about to expire. It stops each process first, so that none starts another one meanwhile.
 */
const guardProgram = String.raw`
const { spawnSync } = require("node:child_process");
const { readFileSync, readdirSync } = require("node:fs");

function attempt(action) {
  try { return action(); } catch { return undefined; }
}

function childrenOf(pid) {
  if (process.platform !== "linux") return String(spawnSync("pgrep", ["-P", pid]).stdout).match(/\d+/g) ?? [];
  const isChild = (id) => attempt(() => readFileSync("/proc/" + id + "/status", "utf8"))?.includes("\nPPid:\t" + pid + "\n");
  return readdirSync("/proc").filter((id) => /^\d+$/.test(id) && isChild(id));
}

function kill(pid) {
  attempt(() => process.kill(Number(pid), "SIGSTOP"));
  attempt(() => childrenOf(pid).forEach(kill));
  attempt(() => process.kill(Number(pid), "SIGKILL"));
}

let command = "";
process.stdin.on("data", (digits) => { command += digits; }).on("error", () => {}).on("close", () => {
  if (command === "") return;
  if (process.platform === "win32") spawnSync("taskkill", ["/pid", command, "/t", "/f"], { windowsHide: true });
  else kill(command);
});
`;
