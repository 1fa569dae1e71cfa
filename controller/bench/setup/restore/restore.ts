/** `adrift restore`: bootstraps a new cluster from a backup's file, or from copies of data folders. */

import { statSync } from "node:fs";
import { resolve } from "node:path";
import { type Backup, backupOfDirectories } from "../../../../device/backup/index.ts";
import { finishTask } from "../../../../device/board/disk/finish-task.ts";
import { type ExitStatus, type Shell, UserError } from "../../../base/shell.ts";
import { grouped } from "../../../base/words.ts";
import { emptyMachines, readBackupFile } from "../backup/backup-file.ts";
import { foldersOf } from "../backup/site.ts";
import { readSettled } from "../backup/unfinished.ts";
import { bootstrapCluster } from "./bootstrap.ts";
import { type Call, runCall, surveyOf } from "./call.ts";
import { choose, readCopies } from "./directories.ts";
import type { RestoreOptions } from "./find-site.ts";
import { abandon, offerSettlement, reportUnfinished } from "./interrupted.ts";
import { missingText } from "./plan-text.ts";

/** Verifies the whole backup before it changes anything. */
export async function restore(shell: Shell, paths: readonly string[], options: RestoreOptions): Promise<ExitStatus> {
  if (options.abandon) return await runCall(shell, options, abandon);
  if (paths[0] === undefined) throw new UserError("Name the backup: its file, or copies of data directories.");
  const first = resolve(shell.folder, paths[0]);
  const isFile = paths.length === 1 && statSync(first, { throwIfNoEntry: false })?.isDirectory() === false;
  const ofFile = isFile ? readBackupFile(first, options.partial) : null;
  return await runCall(shell, options, async (call) =>
    restoreFrom(call, ofFile ?? (await readFolders(shell, paths, options.from))),
  );
}

async function restoreFrom(call: Call, backup: Backup): Promise<void> {
  const { shell, site } = call;
  const unfinished = await reportUnfinished(call);
  offerSettlement(call, unfinished);
  const { cluster, index, timeMs } = backup.origin;
  const moment = `entry ${grouped(index)}${timeMs === 0 ? "" : ` (${new Date(timeMs).toUTCString()})`}`;
  shell.out.write(`The backup holds ${cluster} up to ${moment}. The new cluster lacks all later writes.\n`);
  const takeSurvey = async () => surveyOf(call, site.absent.length === 0 ? new Map() : await site.statuses());
  const read = async () => ({ backup, own: await readSettled(foldersOf(site), ["log"]) });
  await bootstrapCluster(call, {
    ...(await read()),
    survey: await takeSurvey(),
    unfinished,
    namesLosses: missingText(backup).length > 0,
    surveyAgain: takeSurvey,
    readStopped: read,
  });
}

async function readFolders(shell: Shell, paths: readonly string[], from: string | undefined): Promise<Backup> {
  const { best, directories } = choose(shell.out, await readCopies(shell.folder, paths), from);
  return await finishTask(backupOfDirectories(best, directories, emptyMachines()));
}
