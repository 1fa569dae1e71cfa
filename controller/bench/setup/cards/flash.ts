/** Carries out a plan for the boards' cards: unmounts, writes and verifies them. */

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { controllerName } from "../../../../device/transport/topics.ts";
import { createProgressBar } from "../../../base/progress.ts";
import { type Interruption, type Shell, UserError } from "../../../base/shell.ts";
import { recordSshLogin, sshKeyOf } from "../../keys/ssh-logins.ts";
import { findPrograms } from "../../local/programs.ts";
import { boardFiles, type CardSettings } from "./board-files.ts";
import { type DriveList, gigabytes, listDrives } from "./drives.ts";
import { type Destination, drivesOf, type FlashPlan, nodeForCards, recheckDrives } from "./flash-plan.ts";
import { awaitAutomount, unmount } from "./mounts.ts";
import { userOf } from "./system.ts";
import { openDrive, openImageFile, type Target } from "./target.ts";
import { addFilesToCards, type CardResult, type CardToWrite, writeCards } from "./write-card.ts";

/** The command's access to this machine, which tests replace. */
export type FlashMachine = {
  readonly listDrives: DriveList;
  readonly openDrive: (path: string) => Promise<Target>;
  readonly now: () => Date;
};

/** The real drives and clock. */
export const thisMachine: FlashMachine = { listDrives, openDrive, now: () => new Date() };

/** The result of each card, or why the writing has ended early. */
export type FlashOutcome =
  { readonly results: readonly CardResult[] } | { readonly error: UserError; readonly hasBegun: boolean };

/** Writes all cards, with a progress bar. First it gets Node, and checks the drives again. */
export async function carryOutFlash(shell: Shell, plan: FlashPlan, machine: FlashMachine): Promise<FlashOutcome> {
  const paths = await findPrograms();
  const programs = { program: readFileSync(paths.board), lua: readFileSync(paths.lua) };
  const targets: Target[] = [];
  let results: readonly CardResult[];
  try {
    const nodes = await nodeForCards(plan, (line) => shell.err.write(`${line}\n`));
    const interruption = shell.noteInterruption();
    for (const drive of await recheckDrives(plan, machine.listDrives)) await unmount(drive);
    for (const { destination } of plan.cards) targets.push(await openDestination(destination, machine));
    results = await write(shell, plan, targets, { programs, nodes, now: machine.now(), interruption });
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { error, hasBegun: targets.length === plan.cards.length };
  } finally {
    await Promise.all(targets.map((target) => target.close().catch(() => undefined)));
  }
  await unmountAgain(shell, plan, machine);
  return { results };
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
  /** In the order of the cards. */
  readonly nodes: readonly CardSettings["node"][];
  readonly now: Date;
  readonly interruption: Interruption;
};

async function write(
  shell: Shell,
  plan: FlashPlan,
  targets: readonly Target[],
  { programs, nodes, now, interruption }: WriteSettings,
): Promise<readonly CardResult[]> {
  const { folder, decision, image } = plan;
  const authorizedKeys = [`${sshKeyOf(folder, controllerName).publicKey} adrift`, plan.ssh?.key ?? ""];
  const cards = plan.cards.flatMap(({ board, bootstraps, former }, at): readonly CardToWrite[] => {
    const target = targets[at];
    if (target === undefined) return [];
    const ssh = { hostKey: sshKeyOf(folder, board.board).privateKey, authorizedKeys };
    const node = nodes[at] ?? null;
    const settings = { card: board, ...programs, node, bootstraps, ssh, now, id: randomBytes(16).toString("hex") };
    return [
      {
        target,
        filesFor: (system) => boardFiles(system, settings),
        onErased() {
          if (former !== null && decision.isUnused(former)) decision.forget(former.name);
        },
        onReady(system) {
          decision.note(board.board, now);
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
