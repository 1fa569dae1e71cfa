/** `adrift flash`: writes the boards' cards and verifies them. */

import { BenchFailure } from "../../base/bench.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { carryOutFlash, type FlashMachine, thisMachine } from "../../bench/setup/cards/flash.ts";
import { type Destination, type FlashOptions, type FlashPlan, planFlash } from "../../bench/setup/cards/flash-plan.ts";
import type { CardResult } from "../../bench/setup/cards/write-card.ts";
import { confirmsPlan } from "./confirm-plan.ts";
import { showPlan } from "./show-plan.ts";

/** Writes the boards' cards, each to its drive or file. */
export async function flash(
  shell: Shell,
  boards: readonly string[],
  options: FlashOptions,
  machine: FlashMachine = thisMachine,
): Promise<ExitStatus> {
  const plan = await planFlash(shell.folder, boards, options, machine.listDrives).catch((error: unknown) => {
    throw error instanceof BenchFailure ? new UserError(error.message) : error;
  });
  showPlan(shell, plan);
  if (options.dryRun === true) {
    shell.out.write("Nothing was written (--dry-run).\n");
    return exitStatus.done;
  }
  if (!(await confirmsPlan(shell, plan, options))) {
    shell.err.write("Nothing was written.\n");
    return exitStatus.failed;
  }
  const outcome = await carryOutFlash(shell, plan, machine);
  if ("results" in outcome) return report(shell, plan, outcome.results);
  const left = plan.cards.map(({ destination }) => whatIsLeft(destination, plan.image !== null)).join("");
  shell.err.write(`${outcome.error.message}\n${outcome.hasBegun ? left : "Nothing was written.\n"}`);
  return exitStatus.failed;
}

function report(
  { out, err }: Shell,
  { cards, image, decision }: FlashPlan,
  results: readonly CardResult[],
): ExitStatus {
  for (const [at, { target, failure }] of results.entries()) {
    const card = cards[at];
    if (card === undefined) continue;
    const { board } = card.board;
    if (failure === null) out.write(`${board}: ${target.name} is written and verified.\n`);
    else err.write(`${board}: ${failure.message}\n${whatIsLeft(card.destination, image !== null)}`);
  }
  if (results.some(({ failure }) => failure !== null)) return exitStatus.failed;
  const missing = decision.missing();
  if (missing.length > 0) out.write(`These initial members of the cluster still need a card: ${missing.join(", ")}.\n`);
  out.write(
    cards.some(({ destination }) => destination.kind === "drive")
      ? "\nPut each card into its board and switch it on. After a few minutes its green LED shows that it is a member.\n"
      : "\nWrite each image to its board's card unchanged. It contains the board's private key, so keep it secret.\n",
  );
  return exitStatus.done;
}

/** The state of a drive or file after a failure. */
function whatIsLeft(destination: Destination, isWhole: boolean): string {
  switch (destination.kind) {
    case "drive":
      return isWhole ? `${destination.drive.path} is incomplete and not usable; write it again.\n` : "";
    case "file":
      return `${destination.name} ${destination.replaces ? "is unchanged" : "was not written"}.\n`;
  }
}
