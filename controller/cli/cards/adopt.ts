/** `adrift adopt`: makes a cluster match the named machines, over the user's own SSH login. */

import { printable } from "../../../device/printable.ts";
import { confirms } from "../../base/answer.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { type AdoptionRequest, prepareAdoption, prepareRemoval, withMachines } from "../../bench/setup/adopt/adopt.ts";
import { findRoute } from "../../bench/setup/adopt/machines/session.ts";
import { certificateDays } from "../keys/commands.ts";
import { showAdopted, showAdoption, showRemoval, showRemoved } from "./adopt-plan.ts";
import { passwordsFromInput, passwordsFromTerminal } from "./sudo-passwords.ts";

/** The options of `adrift adopt`. */
export type AdoptOptions = AdoptionRequest & {
  readonly remove?: true;
  readonly sudoPasswordStdin?: true;
  readonly yes?: true;
  readonly dryRun?: true;
};

const adoption = { prepare: prepareAdoption, showPlan: showAdoption, showResult: showAdopted };
const removal = { prepare: prepareRemoval, showPlan: showRemoval, showResult: showRemoved };

/** Installs Adrift on the machines, or removes it. */
export async function adopt(shell: Shell, logins: readonly string[], options: AdoptOptions): Promise<ExitStatus> {
  checkOptions(options);
  const routes = await Promise.all(logins.map(findRoute));
  const passwords = options.sudoPasswordStdin ? await passwordsFromInput(shell, logins) : passwordsFromTerminal(shell);
  const isRemoval = options.remove === true;
  const log = (line: string): void => shell.err.write(`${line}\n`);
  const { prepare, showPlan, showResult } = isRemoval ? removal : adoption;
  return await withMachines({ routes, passwords, isRemoval, log }, async (machines) => {
    const { plan, carryOut } = await prepare(machines, options, { base: shell.folder, days: certificateDays, log });
    showPlan(shell, plan, options);
    const stopped = await stopUnlessConfirmed(shell, options);
    if (stopped !== null) return stopped;
    log("If this command is interrupted, repeat it.");
    await carryOut();
    showResult(shell, plan, options);
    return exitStatus.done;
  });
}

function checkOptions(options: AdoptOptions): void {
  if ([options.join, options.found, options.remove].filter(Boolean).length > 1) {
    throw new UserError("Give only one of --join, --found and --remove.");
  }
  if (options.remove && (options.replace || options.newKeys || options.setAside)) {
    throw new UserError("--remove installs nothing. Omit --replace, --new-keys and --set-aside.");
  }
  if (options.keepMembers && !options.remove) throw new UserError("--keep-members applies only to --remove.");
  if (options.sudoPasswordStdin && !options.yes && !options.dryRun) {
    throw new UserError("With --sudo-password-stdin, no confirmation can be read. Add --yes or --dry-run.");
  }
  if (!/[./\\]/.test(options.bench) || /^[a-z]{2,}:/.test(options.bench)) {
    throw new UserError(
      `--bench needs the path of a file here, such as bench.yaml, not "${printable(options.bench)}".`,
    );
  }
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
