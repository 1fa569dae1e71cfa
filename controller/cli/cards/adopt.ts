/** `adrift adopt`: makes running machines boards, over the user's own SSH login. */

import { printable } from "../../../device/printable.ts";
import { commandWith, rackCommand } from "../../base/advice.ts";
import { confirms } from "../../base/answer.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { listed } from "../../base/words.ts";
import {
  type AdoptionRequest,
  carryOutAdoption,
  type Machines,
  prepareAdoption,
  warnOfUnknownNames,
  withMachines,
} from "../../bench/setup/adopt/adopt.ts";
import { runInstaller } from "../../bench/setup/adopt/install.ts";
import type { AdoptionPlan } from "../../bench/setup/adopt/plan.ts";
import { findRoute } from "../../bench/setup/adopt/session.ts";
import { certificateDays } from "../keys/commands.ts";
import { showAdoption, showRemoval } from "./adopt-plan.ts";
import { passwordsFromInput, passwordsFromTerminal } from "./sudo-passwords.ts";

/** The options of `adrift adopt`. */
export type AdoptOptions = AdoptionRequest & {
  readonly remove?: true;
  readonly sudoPasswordStdin?: true;
  readonly yes?: true;
  readonly dryRun?: true;
};

/** Installs Adrift on the machines, or removes it. */
export async function adopt(shell: Shell, logins: readonly string[], options: AdoptOptions): Promise<ExitStatus> {
  checkOptions(options);
  const routes = await Promise.all(logins.map(findRoute));
  const passwords = options.sudoPasswordStdin ? await passwordsFromInput(shell, logins) : passwordsFromTerminal(shell);
  const isRemoval = options.remove === true;
  return await withMachines({ routes, passwords, isRemoval, log: logOf(shell) }, (machines) =>
    (isRemoval ? remove : install)(shell, machines, options),
  );
}

function logOf({ err }: Shell): (line: string) => void {
  return (line) => err.write(`${line}\n`);
}

function checkOptions(options: AdoptOptions): void {
  if ([options.join, options.found, options.remove].filter(Boolean).length > 1) {
    throw new UserError("Give only one of --join, --found and --remove.");
  }
  if (options.sudoPasswordStdin && !options.yes && !options.dryRun) {
    throw new UserError("With --sudo-password-stdin, no confirmation can be read. Add --yes or --dry-run.");
  }
  if (!/[./\\]/.test(options.bench) || /^[a-z]{2,}:/.test(options.bench)) {
    throw new UserError(
      `--bench needs the path of a file here, such as bench.yaml, not "${printable(options.bench)}".`,
    );
  }
}

async function install(shell: Shell, machines: Machines, options: AdoptOptions): Promise<ExitStatus> {
  const prepared = await prepareAdoption(shell.folder, machines, options);
  const { plan, newText } = prepared;
  showAdoption(shell, plan, options.node);
  shell.out.write(
    `Here: ${options.bench} ${newText === null ? "stays" : "is written"}, and missing keys are created.\n`,
  );
  await warnOfUnknownNames(logOf(shell), plan);
  const stopped = await stopUnlessConfirmed(shell, options);
  if (stopped !== null) return stopped;

  shell.err.write("If this command is interrupted, repeat it.\n");
  await carryOutAdoption(logOf(shell), prepared, certificateDays);
  showResult(shell, plan, options.bench);
  return exitStatus.done;
}

async function remove(shell: Shell, machines: Machines, options: AdoptOptions): Promise<ExitStatus> {
  showRemoval(shell, machines);
  const stopped = await stopUnlessConfirmed(shell, options);
  if (stopped !== null) return stopped;
  for (const { session, login } of machines) {
    await runInstaller(session, "remove");
    shell.out.write(`${printable(login)}: Adrift is removed.\n`);
  }
  return exitStatus.done;
}

/** The status with which the command ends after its plan; `null` to continue. */
async function stopUnlessConfirmed(shell: Shell, { dryRun, yes }: AdoptOptions): Promise<ExitStatus | null> {
  if (dryRun) {
    shell.out.write("Nothing was changed (--dry-run).\n");
    return exitStatus.done;
  }
  if (yes || (await confirms(shell))) return null;
  shell.err.write("Nothing was changed.\n");
  return exitStatus.failed;
}

function showResult({ out }: Shell, { adoptions, founding }: AdoptionPlan, file: string): void {
  out.write(`\nAdrift runs on ${listed(adoptions.map(({ board }) => board.name))}.\n`);
  const missing = founding.missing();
  if (missing.length > 0) out.write(`These initial members are still missing: ${missing.join(", ")}.\n`);
  for (const { board } of adoptions.filter(({ board }) => !founding.founders.includes(board.name))) {
    out.write(`If ${board.name} is not a member yet, add it: "${rackCommand("members", "add", board.name)}".\n`);
  }
  const run = commandWith(["run", "cut-leader"], { bench: `rack:${file}` });
  out.write(`In half a minute, check the cluster with "${rackCommand("doctor")}". Then pull a cable: "${run}".\n`);
}
