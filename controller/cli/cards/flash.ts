/** `adrift flash`: writes the boards' cards and verifies them. */

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { controllerName } from "../../../device/transport/topics.ts";
import { BenchFailure } from "../../base/bench.ts";
import { createProgressBar } from "../../base/progress.ts";
import { type ExitStatus, exitStatus, type Interruption, type Shell, UserError } from "../../base/shell.ts";
import { recordSshLogin, sshKeyOf } from "../../bench/keys/ssh-logins.ts";
import { findPrograms } from "../../bench/local/programs.ts";
import { boardFiles, type CardSettings } from "../../bench/setup/cards/board-files.ts";
import { type DriveList, gigabytes, listDrives } from "../../bench/setup/cards/drives.ts";
import {
  type Destination,
  drivesOf,
  type FlashOptions,
  type FlashPlan,
  planFlash,
  recheckDrives,
} from "../../bench/setup/cards/flash-plan.ts";
import { awaitAutomount, unmount } from "../../bench/setup/cards/mounts.ts";
import { userOf } from "../../bench/setup/cards/system.ts";
import { openDrive, openImageFile, type Target } from "../../bench/setup/cards/target.ts";
import { addFilesToCards, type CardResult, type CardToWrite, writeCards } from "../../bench/setup/cards/write-card.ts";
import { confirmsPlan } from "./confirm-plan.ts";
import { showPlan } from "./show-plan.ts";

/** The command's access to this machine, which tests replace. */
export type FlashMachine = {
  readonly listDrives: DriveList;
  readonly openDrive: (path: string) => Promise<Target>;
  readonly now: () => Date;
};

const thisMachine: FlashMachine = { listDrives, openDrive, now: () => new Date() };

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
  const paths = await findPrograms();
  const programs = { program: readFileSync(paths.board), lua: readFileSync(paths.lua) };
  const interruption = shell.noteInterruption();
  const targets: Target[] = [];
  let results: readonly CardResult[];
  try {
    for (const drive of await recheckDrives(plan, machine.listDrives)) await unmount(drive);
    for (const { destination } of plan.cards) targets.push(await openDestination(destination, machine));
    results = await write(shell, plan, targets, { programs, now: machine.now(), interruption });
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const left = plan.cards.map(({ destination }) => whatIsLeft(destination, plan.image !== null)).join("");
    shell.err.write(`${error.message}\n${targets.length < plan.cards.length ? "Nothing was written.\n" : left}`);
    return exitStatus.failed;
  } finally {
    await Promise.all(targets.map((target) => target.close().catch(() => undefined)));
  }
  await unmountAgain(shell, plan, machine);
  return report(shell, plan, results);
}

/** Makes the written cards safe to remove. They are complete, so a failure is only a warning. */
async function unmountAgain({ err }: Shell, plan: FlashPlan, machine: FlashMachine): Promise<void> {
  const paths = drivesOf(plan).map(({ path }) => path);
  if (paths.length === 0) return;
  await awaitAutomount();
  for (const path of paths) {
    try {
      const drive = (await machine.listDrives()).find((each) => each.path === path);
      if (drive !== undefined) await unmount(drive);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      err.write(`Do not remove the card yet: ${error.message}\n`);
    }
  }
}

function openDestination(destination: Destination, machine: FlashMachine): Promise<Target> {
  return destination.kind === "drive"
    ? machine.openDrive(destination.drive.path)
    : openImageFile(destination.path, destination.name);
}

type WriteSettings = {
  readonly programs: Pick<CardSettings, "program" | "lua">;
  readonly now: Date;
  readonly interruption: Interruption;
};

async function write(
  shell: Shell,
  plan: FlashPlan,
  targets: readonly Target[],
  { programs, now, interruption }: WriteSettings,
): Promise<readonly CardResult[]> {
  const { folder, node, founding, image } = plan;
  const authorizedKeys = [`${sshKeyOf(folder, controllerName).publicKey} adrift`, plan.ssh?.key ?? ""];
  const cards = plan.cards.flatMap(({ board, founds, former }, at): readonly CardToWrite[] => {
    const target = targets[at];
    if (target === undefined) return [];
    const ssh = { hostKey: sshKeyOf(folder, board.board).privateKey, authorizedKeys };
    const settings = { card: board, ...programs, node, founds, ssh, now, id: randomBytes(16).toString("hex") };
    return [
      {
        target,
        filesFor: (system) => boardFiles(system, settings),
        onErased() {
          if (former !== null && founding.isUnused(former)) founding.forget(former.name);
        },
        onReady(system) {
          founding.note(board.board, now);
          recordSshLogin(folder, board.board, userOf(system));
        },
      },
    ];
  });
  if (image === null) return await addFilesToCards(cards);
  const bars = {
    write: createProgressBar(shell.err, "writing  "),
    verify: createProgressBar(shell.err, "verifying"),
    files: createProgressBar(shell.err, "files    "),
  };
  try {
    return await writeCards(cards, image, (step, part) => {
      if (interruption.isRequested) throw new UserError("Stopped by Ctrl-C.");
      bars[step].show(part, `of ${gigabytes(image.sizeBytes)}`);
    });
  } finally {
    for (const bar of Object.values(bars)) bar.clear();
  }
}

function report(
  { out, err }: Shell,
  { cards, image, founding }: FlashPlan,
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
  const missing = founding.missing();
  if (missing.length > 0) out.write(`These first members of the cluster still need a card: ${missing.join(", ")}.\n`);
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
