/** `adrift fuzz --watch`: a short campaign after each change of `device/`. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { terminal } from "../../base/terminal.ts";

/** Unlike file system notifications, polling also follows editors that replace a file, and never stops silently. */
const pollEveryMs = 200;

const checkout = new URL("../../../", import.meta.url);
const device = fileURLToPath(new URL("device", checkout));

/**
 * Runs `adrift fuzz` with these options now and after each change, until Ctrl-C. A change ends the campaign of the old code.
 * Returns the status of the last campaign; `unknown` if it did not finish.
 */
export async function watchCampaigns(shell: Shell, options: readonly string[]): Promise<ExitStatus> {
  if (!existsSync(join(device, "raft/rules.ts"))) {
    throw new UserError(
      "--watch follows the sources in device/, which an installed package lacks. Run it in a clone of Adrift's repository.",
    );
  }
  const interruption = shell.noteInterruption();
  let version = versionOfSources();
  let campaign = startCampaign(shell, options);
  while (!interruption.isRequested) {
    await pause(pollEveryMs);
    const current = versionOfSources();
    if (current === version) continue;
    version = current;
    await end(campaign);
    shell.out.write(`${shell.out.isTerminal ? terminal.clearScreen : "\n"}device/ has changed.\n`);
    campaign = startCampaign(shell, options);
  }
  await end(campaign);
  return Object.values(exitStatus).find((status) => status === campaign.exitCode) ?? exitStatus.unknown;
}

/** A text that differs after a source is saved, added or removed. */
function versionOfSources(): string {
  return readdirSync(device, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts"))
    .map((path) => `${path} ${statSync(join(device, path), { throwIfNoEntry: false })?.ctimeMs}`)
    .join("\n");
}

/** A process cannot load a module twice, so each campaign gets its own. */
function startCampaign(shell: Shell, options: readonly string[]): ChildProcess {
  const command = fileURLToPath(new URL("bin/adrift.mjs", checkout));
  const campaign = spawn(process.execPath, [command, "fuzz", ...options], { cwd: shell.folder, stdio: "inherit" });
  campaign.once("exit", (_, signal) => {
    if (signal !== null || shell.noteInterruption().isRequested) return;
    shell.out.write("\nSave a file in device/ to run again. Ctrl-C ends this.\n");
  });
  return campaign;
}

/** After SIGTERM, the campaign would still print its results. */
async function end(campaign: ChildProcess): Promise<void> {
  if (campaign.kill("SIGKILL")) await once(campaign, "exit");
}
